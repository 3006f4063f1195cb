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

/** Responses from the state machine to operators. These objects are not reused. */
public final class OperatorMessages {
    private OperatorMessages() {}

    /** A response to an operator. */
    public abstract static class OperatorMessage extends EgressMessage {
        /** The correlation ID of the request. */
        public long correlationId;

        OperatorMessage(final int kind) {
            super(kind);
        }

        /** Returns the message to send before this response, or null. */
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

    /** The result of a command. */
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

        /** The policy, or null if the request was rejected. */
        public PolicySettings policy;

        /** Bit z: zone z is evacuated. */
        public long evacuatedZones;

        /** The lease and payload settings, or null in an old Raft log. */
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

    /** The cluster's status counters. */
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

    /** The response to a status query. */
    public static final class StatusReply extends OperatorMessage {
        public Status status;

        /** The booking counters, or null in an old Raft log. */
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
     * The cluster epoch, and evidence of state regression since the last raise.
     *
     * @param cellEpoch the current epoch, or 0 before initialisation.
     * @param heldFor the minimum epoch that a restored state is waiting for, or 0.
     * @param settlingNs time until workers may register, or 0 if they may now.
     * @param highestEpochShown highest epoch in a rejected Hello, or 0.
     * @param highestTokenShown highest token in a rejected Hello, or 0.
     * @param workerProofs number of worker Hellos with a never-issued epoch or token.
     * @param clientProofs number of client Hellos with a never-issued epoch or token.
     * @param givenUpInvocations open invocations abandoned by all raises so far.
     * @param givenUpSandboxes sandboxes abandoned by all raises so far.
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

    /** Reports the cluster epoch and, if a raise was rejected, the reason. */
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

    /** The rolling and structural digests after a given number of log entries. */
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
