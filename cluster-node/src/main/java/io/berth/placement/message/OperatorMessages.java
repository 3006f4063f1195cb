package io.berth.placement.message;

import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.SettingsColumns;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.AdminResultEncoder;
import io.berth.schemas.protocol.CellEpochReplyEncoder;
import io.berth.schemas.protocol.DigestMarkEncoder;
import io.berth.schemas.protocol.PolicyReplyEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StatusReplyEncoder;
import io.berth.wire.RecordFields;
import org.agrona.MutableDirectBuffer;

/** What the state machine answers operators. Each answer is an object of its own. */
public final class OperatorMessages {
    private OperatorMessages() {}

    /** An answer to an operator. */
    public abstract static class OperatorMessage extends EgressMessage {
        /** Of the request. */
        public long correlationId;

        OperatorMessage(final int kind) {
            super(kind);
        }

        /** What is sent before it; null: nothing. */
        public Preface preface() {
            return null;
        }

        @Override
        void digest(final StateDigest digest) {
            digest.add(correlationId);
            if (preface() != null) {
                preface().digest(digest);
            }
        }
    }

    /** What has come of a command. */
    public static final class AdminResult extends OperatorMessage {
        public long id;
        public int version;
        public RejectReason reason;

        public AdminResult() {
            super(21);
        }

        public AdminResult(
                final long sessionId,
                final long correlationId,
                final long id,
                final int version,
                final RejectReason reason) {
            this();
            this.sessionId = sessionId;
            this.correlationId = correlationId;
            this.id = id;
            this.version = version;
            this.reason = reason;
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(id).add(version).add(reason.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return new AdminResultEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .correlationId(correlationId)
                    .id(id)
                    .version(Integer.toUnsignedLong(version))
                    .reason(reason)
                    .encodedLength();
        }
    }

    /** The policy in force. */
    public static final class PolicyReply extends OperatorMessage {
        public RejectReason reason;

        /** Null where the reason is not NONE. */
        public PolicySettings policy;

        /** Bit z: zone z is evacuated. */
        public long evacuatedZones;

        /** Null below feature level 2. */
        public Preface.OfPolicy preface;

        public PolicyReply() {
            super(32);
        }

        @Override
        public Preface preface() {
            return preface;
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value());
            SettingsColumns.add(digest, policy);
            digest.add(evacuatedZones);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final PolicySettings shown = policy == null ? PolicySettings.defaults(1) : policy;
            final PolicyReplyEncoder reply = new PolicyReplyEncoder();
            reply.wrapAndApplyHeader(buffer, 0, header)
                    .correlationId(correlationId)
                    .evacuatedZones(evacuatedZones)
                    .reason(reason);
            return RecordFields.write(shown, reply).encodedLength();
        }
    }

    /** Counts of the state. */
    public record Status(
            boolean initialised,
            long clusterTimeNs,
            long entries,
            long rollingDigest,
            int functions,
            int tenants,
            int clients,
            int workersActive,
            int workersDisconnected,
            int workersDead,
            int sandboxesStarting,
            int sandboxesIdle,
            int sandboxesBusy,
            int sandboxesStopping,
            int sandboxesLost,
            int queued,
            int inFlight,
            long warmPlacements,
            long coldPlacements,
            long queuedPlacements,
            long rejected,
            long completed,
            long lost,
            long repairs,
            long ignored) {
        void digest(final StateDigest digest) {
            digest.add(initialised).add(clusterTimeNs).add(entries);
            digest.add(functions).add(tenants).add(clients);
            digest.add(workersActive).add(workersDisconnected).add(workersDead);
            digest.add(sandboxesStarting).add(sandboxesIdle).add(sandboxesBusy);
            digest.add(sandboxesStopping).add(sandboxesLost);
            digest.add(queued).add(inFlight).add(warmPlacements);
            digest.add(coldPlacements).add(queuedPlacements).add(rejected);
            digest.add(completed).add(lost).add(repairs).add(ignored);
        }
    }

    /** Answers with the counts of the state. */
    public static final class StatusReply extends OperatorMessage {
        public Status status;

        /** Null below feature level 2. */
        public Preface.OfStatus preface;

        public StatusReply() {
            super(28);
        }

        @Override
        public Preface preface() {
            return preface;
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            status.digest(digest);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final StatusReplyEncoder reply = new StatusReplyEncoder();
            reply.wrapAndApplyHeader(buffer, 0, header).correlationId(correlationId);
            return RecordFields.write(status, reply).featureLevel(level).encodedLength();
        }
    }

    /**
     * The cell epoch and what speaks against it. Durations in nanoseconds.
     *
     * @param cellEpoch in force; 0 before the cell has settings.
     * @param heldFor the state was restored and waits for an epoch of at least this; 0: it does
     *     not.
     * @param raising whether a raise is under way.
     * @param settlingNs until workers are let in; 0: they are.
     * @param newestToken the last token issued.
     * @param highestEpochShown by a refused Hello since the last raise; 0: none was.
     * @param highestTokenShown by a refused Hello since the last raise; 0: none was.
     * @param workerProofs Hellos of workers since the last raise that showed numbers never issued.
     * @param clientProofs Hellos of clients since the last raise that showed numbers never issued.
     * @param raises so far.
     * @param givenUpInvocations open invocations that raises have ended so far.
     * @param givenUpSandboxes sandboxes that raises have given up so far.
     */
    public record CellEpochStatus(
            int cellEpoch,
            int heldFor,
            boolean raising,
            long settlingNs,
            long newestToken,
            int highestEpochShown,
            long highestTokenShown,
            long workerProofs,
            long clientProofs,
            int raises,
            long givenUpInvocations,
            long givenUpSandboxes) {
        void digest(final StateDigest digest) {
            digest.add(cellEpoch);
            digest.add(heldFor);
            digest.add(raising);
            digest.add(settlingNs);
            digest.add(newestToken);
            digest.add(highestEpochShown);
            digest.add(highestTokenShown);
            digest.add(workerProofs);
            digest.add(clientProofs);
            digest.add(raises);
            digest.add(givenUpInvocations);
            digest.add(givenUpSandboxes);
        }
    }

    /** The cell epoch, and why it was not raised where that was asked for. */
    public static final class CellEpochReply extends OperatorMessage {
        public RejectReason reason;
        public CellEpochStatus status;

        public CellEpochReply() {
            super(33);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value());
            status.digest(digest);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final CellEpochReplyEncoder reply = new CellEpochReplyEncoder();
            reply.wrapAndApplyHeader(buffer, 0, header).correlationId(correlationId).reason(reason);
            return RecordFields.write(status, reply).encodedLength();
        }
    }

    /** Digests of log and state after so many entries. */
    public static final class DigestMarkReply extends OperatorMessage {
        public long entries;
        public long rollingDigest;
        public long structuralDigest;

        public DigestMarkReply() {
            super(29);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(entries).add(rollingDigest).add(structuralDigest);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return new DigestMarkEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .correlationId(correlationId)
                    .entries(entries)
                    .rollingDigest(rollingDigest)
                    .structuralDigest(structuralDigest)
                    .encodedLength();
        }
    }
}
