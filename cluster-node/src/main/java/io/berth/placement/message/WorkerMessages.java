package io.berth.placement.message;

import io.berth.migration.LevelRule;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.CancelRunEncoder;
import io.berth.schemas.protocol.KeepBookingEncoder;
import io.berth.schemas.protocol.LongLeaseEncoder;
import io.berth.schemas.protocol.RecallBookingEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ReportRequestEncoder;
import io.berth.schemas.protocol.RevokeTokenEncoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxEncoder;
import io.berth.schemas.protocol.StopSandboxEncoder;
import io.berth.schemas.protocol.WorkerAckEncoder;
import io.berth.schemas.protocol.WorkerUnknownEncoder;
import io.berth.schemas.protocol.WorkerWelcomeEncoder;
import org.agrona.MutableDirectBuffer;

/** Messages from the state machine to workers. */
public final class WorkerMessages {
    private WorkerMessages() {}

    /** Confirms a worker's registration. */
    public static final class WorkerWelcome extends EgressMessage {
        public long nonceHigh;
        public long nonceLow;
        public long workerId;
        public long registrationEpoch;
        public long lastEventApplied;
        public long lastCommandIssued;
        public long leaseNs;
        public long cellEpoch;
        public boolean resumed;
        private final WorkerWelcomeEncoder encoder = new WorkerWelcomeEncoder();

        public WorkerWelcome() {
            super(13);
        }

        @Override
        void digest(final StateDigest digest) {
            digest.add(nonceHigh).add(nonceLow).add(workerId).add(registrationEpoch);
            digest.add(lastEventApplied).add(lastCommandIssued).add(leaseNs).add(cellEpoch);
            digest.add(resumed);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .nonceHigh(nonceHigh)
                    .nonceLow(nonceLow)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .lastEventApplied(lastEventApplied)
                    .lastCommandIssued(lastCommandIssued)
                    .leaseNs(leaseNs)
                    .cellEpoch(cellEpoch)
                    .resumed(resumed ? BooleanType.TRUE : BooleanType.FALSE)
                    .encodedLength();
        }
    }

    /** A message to a worker that has registered. */
    public abstract static class RegistrationMessage extends EgressMessage {
        public long workerId;
        public long registrationEpoch;

        RegistrationMessage(final int kind) {
            super(kind);
        }

        @Override
        void digest(final StateDigest digest) {
            digest.add(workerId).add(registrationEpoch);
        }
    }

    /** Renews the lease and confirms events. */
    public static final class WorkerAck extends RegistrationMessage {
        public long lastEventApplied;
        public long pulseNumber;
        public long outageNs;
        private final WorkerAckEncoder encoder = new WorkerAckEncoder();

        public WorkerAck() {
            super(14);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(lastEventApplied).add(pulseNumber);
            if (outageNs != 0) {
                digest.add(outageNs);
            }
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .lastEventApplied(lastEventApplied)
                    .pulseNumber(pulseNumber)
                    .featureLevel(level)
                    .outageNs(outageNs)
                    .encodedLength();
        }
    }

    /** Grants a longer lease for the message that was just acknowledged (rule 51). */
    public static final class LongLease extends RegistrationMessage {
        public long pulseNumber;
        public long leaseNs;
        private final LongLeaseEncoder encoder = new LongLeaseEncoder();

        public LongLease() {
            super(37);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(pulseNumber).add(leaseNs);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .pulseNumber(pulseNumber)
                    .leaseNs(leaseNs)
                    .encodedLength();
        }
    }

    /** A command, numbered without gaps (rule 19). */
    public abstract static class SandboxCommand extends RegistrationMessage {
        public long commandNumber;
        public long sandboxId;

        SandboxCommand(final int kind) {
            super(kind);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(commandNumber).add(sandboxId);
        }
    }

    /** Tells the worker to start a sandbox. */
    public static final class StartSandbox extends SandboxCommand {
        public long functionId;
        public int functionVersion;
        public long timeoutNs;
        public long startUpNs;
        public int memoryMb;
        public int sandboxSlots;
        public SandboxKind kind;
        public String functionName;
        public String code;
        public long startTimeoutNs;
        public boolean isProvisioned;

        /** Not part of the digest, because the function's ID determines it. */
        public String tenant = "";

        /** The function or version of a partition, or 0. The function's ID determines it, too. */
        public long parentId;

        private final StartSandboxEncoder encoder = new StartSandboxEncoder();

        public StartSandbox() {
            super(15);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(functionId).add(functionVersion).add(timeoutNs).add(startUpNs);
            digest.add(memoryMb).add(sandboxSlots).add(kind.value()).add(functionName).add(code);
            if (LevelRule.CPU_LOAD.appliesAt(level)) {
                digest.add(startTimeoutNs).add(isProvisioned);
            }
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .commandNumber(commandNumber)
                    .sandboxId(sandboxId)
                    .functionId(functionId)
                    .timeoutNs(timeoutNs)
                    .startUpNs(startUpNs)
                    .functionVersion(Integer.toUnsignedLong(functionVersion))
                    .memoryMb(Integer.toUnsignedLong(memoryMb))
                    .sandboxSlots(sandboxSlots)
                    .kind(kind)
                    .provisioned((short) (isProvisioned ? 1 : 0))
                    .startTimeoutNs(startTimeoutNs)
                    .parentId(parentId)
                    .name(functionName)
                    .code(code)
                    .tenant(tenant)
                    .encodedLength();
        }
    }

    /** Tells the worker to stop a sandbox. */
    public static final class StopSandbox extends SandboxCommand {
        private final StopSandboxEncoder encoder = new StopSandboxEncoder();

        public StopSandbox() {
            super(16);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .commandNumber(commandNumber)
                    .sandboxId(sandboxId)
                    .encodedLength();
        }
    }

    /** Tells the worker to start no further run with this token. */
    public static final class RevokeToken extends SandboxCommand {
        public int sandboxSlot;
        public long token;
        private final RevokeTokenEncoder encoder = new RevokeTokenEncoder();

        public RevokeToken() {
            super(17);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(sandboxSlot).add(token);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .commandNumber(commandNumber)
                    .sandboxId(sandboxId)
                    .token(token)
                    .sandboxSlot(sandboxSlot)
                    .encodedLength();
        }
    }

    /** Tells the worker to cancel the run with this token. */
    public static final class CancelRun extends SandboxCommand {
        public int sandboxSlot;
        public long token;
        private final CancelRunEncoder encoder = new CancelRunEncoder();

        public CancelRun() {
            super(18);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(sandboxSlot).add(token);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .commandNumber(commandNumber)
                    .sandboxId(sandboxId)
                    .token(token)
                    .sandboxSlot(sandboxSlot)
                    .encodedLength();
        }
    }

    /** Tells the worker to end the booking once its minimum lifetime has passed. */
    public static final class RecallBooking extends SandboxCommand {
        public int sandboxSlot;
        public long token;

        /** The booking's minimum lifetime, counted from its first run. */
        public long turnNs;

        private final RecallBookingEncoder encoder = new RecallBookingEncoder();

        public RecallBooking() {
            super(35);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(sandboxSlot).add(token).add(turnNs);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .commandNumber(commandNumber)
                    .sandboxId(sandboxId)
                    .token(token)
                    .turnNs(turnNs)
                    .sandboxSlot(sandboxSlot)
                    .encodedLength();
        }
    }

    /** Withdraws the recall of a booking. */
    public static final class KeepBooking extends SandboxCommand {
        public int sandboxSlot;
        public long token;
        private final KeepBookingEncoder encoder = new KeepBookingEncoder();

        public KeepBooking() {
            super(36);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(sandboxSlot).add(token);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .commandNumber(commandNumber)
                    .sandboxId(sandboxId)
                    .token(token)
                    .sandboxSlot(sandboxSlot)
                    .encodedLength();
        }
    }

    /** Asks the worker for a report of its sandboxes. */
    public static final class ReportRequest extends RegistrationMessage {
        private final ReportRequestEncoder encoder = new ReportRequestEncoder();

        public ReportRequest() {
            super(19);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .encodedLength();
        }
    }

    /** Tells the worker to register again. */
    public static final class WorkerUnknown extends RegistrationMessage {
        public RejectReason reason;
        private final WorkerUnknownEncoder encoder = new WorkerUnknownEncoder();

        public WorkerUnknown() {
            super(20);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .workerId(workerId)
                    .registrationEpoch(registrationEpoch)
                    .reason(reason)
                    .encodedLength();
        }
    }
}
