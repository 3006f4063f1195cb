package io.berth.placement.message;

import io.berth.migration.LevelRule;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BookingOverEncoder;
import io.berth.schemas.protocol.ClientUnknownEncoder;
import io.berth.schemas.protocol.ClientWelcomeEncoder;
import io.berth.schemas.protocol.EndedEncoder;
import io.berth.schemas.protocol.FunctionResolvedEncoder;
import io.berth.schemas.protocol.HelloRejectedEncoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.NotKnownEncoder;
import io.berth.schemas.protocol.PlacedEncoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RejectedEncoder;
import io.berth.schemas.protocol.WaitingEncoder;
import org.agrona.MutableDirectBuffer;

/** Messages from the state machine to clients. */
public final class ClientMessages {
    private static final long MAX_UINT32 = 0xFFFF_FFFEL;

    private ClientMessages() {}

    /** Confirms a client's registration. */
    public static final class ClientWelcome extends EgressMessage {
        public long nonceHigh;
        public long nonceLow;
        public long clientId;
        public long secretHigh;
        public long secretLow;
        public long clientGraceNs;
        public long cellEpoch;
        public int slotsGranted;
        public int featureLevel;
        private final ClientWelcomeEncoder encoder = new ClientWelcomeEncoder();

        public ClientWelcome() {
            super(4);
        }

        @Override
        void digest(final StateDigest digest) {
            digest.add(nonceHigh).add(nonceLow).add(clientId).add(secretHigh).add(secretLow);
            digest.add(clientGraceNs).add(cellEpoch).add(slotsGranted).add(featureLevel);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .nonceHigh(nonceHigh)
                    .nonceLow(nonceLow)
                    .clientId(clientId)
                    .secretHigh(secretHigh)
                    .secretLow(secretLow)
                    .clientGraceNs(clientGraceNs)
                    .cellEpoch(cellEpoch)
                    .slotsGranted(slotsGranted)
                    .featureLevel(featureLevel)
                    .encodedLength();
        }
    }

    /** Rejects a client's or worker's Hello. */
    public static final class HelloRejected extends EgressMessage {
        public long nonceHigh;
        public long nonceLow;
        public long retryAfterNs;
        public RejectReason reason;
        private final HelloRejectedEncoder encoder = new HelloRejectedEncoder();

        public HelloRejected() {
            super(5);
        }

        @Override
        void digest(final StateDigest digest) {
            digest.add(nonceHigh).add(nonceLow).add(retryAfterNs).add(reason.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .nonceHigh(nonceHigh)
                    .nonceLow(nonceLow)
                    .retryAfterNs(retryAfterNs)
                    .reason(reason)
                    .encodedLength();
        }
    }

    /** A message about the request in one of a client's request slots. */
    public abstract static class RequestMessage extends EgressMessage {
        public long clientId;
        public int requestSlot;
        public long sequence;

        RequestMessage(final int kind) {
            super(kind);
        }

        @Override
        void digest(final StateDigest digest) {
            digest.add(clientId).add(requestSlot).add(sequence);
        }
    }

    /** Assigns the invocation a sandbox; the client then sends the payload to the worker. */
    public static final class Placed extends RequestMessage {
        public long invocationId;
        public long token;
        public long sandboxId;
        public int sandboxSlot;
        public long workerId;
        public long incarnation;
        public long functionId;
        public int functionVersion;
        public long timeoutNs;
        public long payloadLength;
        public long cellEpoch;
        public PlacementKind kind;

        /** Name of the worker, whose key is used to certify the placement. */
        public String workerName;

        public String workerEndpoint;

        /** Millicores that one call of the function needs. */
        public int cpuShare;

        /** Millicores that other programs leave on the worker; 0 if it reports no load. */
        public int availableCpu;

        /** Millicores that the other calls and starts need there. */
        public long cpuDemand;

        private final PlacedEncoder encoder = new PlacedEncoder();

        public Placed() {
            super(6);
        }

        /** Omits the worker's name and endpoint, which its Hello already added to the digest. */
        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(invocationId).add(token).add(sandboxId).add(sandboxSlot);
            digest.add(workerId).add(incarnation).add(functionId).add(functionVersion);
            digest.add(timeoutNs).add(payloadLength).add(cellEpoch).add(kind.value());
            if (LevelRule.CPU_LOAD.appliesAt(level)) {
                digest.add(cpuShare).add(availableCpu).add(cpuDemand);
            }
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .clientId(clientId)
                    .sequence(sequence)
                    .invocationId(invocationId)
                    .token(token)
                    .sandboxId(sandboxId)
                    .workerId(workerId)
                    .incarnation(incarnation)
                    .functionId(functionId)
                    .timeoutNs(timeoutNs)
                    .payloadLength(payloadLength)
                    .functionVersion(Integer.toUnsignedLong(functionVersion))
                    .cellEpoch(cellEpoch)
                    .requestSlot(requestSlot)
                    .sandboxSlot(sandboxSlot)
                    .kind(kind)
                    .featureLevel(level)
                    .cpuShare(cpuShare)
                    .availableCpu(availableCpu)
                    .cpuDemand(Math.min(cpuDemand, MAX_UINT32))
                    .endpoint(workerEndpoint)
                    .workerName(workerName)
                    .encodedLength();
        }
    }

    /** Reports that the invocation is queued. */
    public static final class Waiting extends RequestMessage {
        public long invocationId;

        /** Time until the invocation's deadline. */
        public long remainingNs;

        /** Number of invocations ahead in the function's queue. */
        public int position;

        private final WaitingEncoder encoder = new WaitingEncoder();

        public Waiting() {
            super(7);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(invocationId).add(remainingNs).add(position);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .clientId(clientId)
                    .sequence(sequence)
                    .invocationId(invocationId)
                    .remainingNs(remainingNs)
                    .position(Integer.toUnsignedLong(position))
                    .requestSlot(requestSlot)
                    .encodedLength();
        }
    }

    /** Reports that the request was rejected. */
    public static final class Rejected extends RequestMessage {
        public RejectReason reason;
        public long retryAfterNs;

        /** The function ID or tenant index that owns the limit. */
        public long limitOwnerId;

        public long limitCurrent;
        public long limitAllowed;

        /** The reason why the invocation was waiting, or NONE. */
        public RejectReason cause;

        private final RejectedEncoder encoder = new RejectedEncoder();

        public Rejected() {
            super(8);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value()).add(retryAfterNs).add(limitOwnerId);
            digest.add(limitCurrent).add(limitAllowed).add(cause.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .clientId(clientId)
                    .sequence(sequence)
                    .retryAfterNs(retryAfterNs)
                    .limitOwnerId(limitOwnerId)
                    .limitCurrent(Math.min(limitCurrent, MAX_UINT32))
                    .limitAllowed(Math.min(limitAllowed, MAX_UINT32))
                    .requestSlot(requestSlot)
                    .reason(reason)
                    .cause(cause)
                    .encodedLength();
        }
    }

    /** Reports an invocation's final state when the client cannot learn it from the worker. */
    public static final class Ended extends RequestMessage {
        public long invocationId;
        public long token;
        public InvocationState end;
        private final EndedEncoder encoder = new EndedEncoder();

        public Ended() {
            super(9);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(invocationId).add(token).add(end.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .clientId(clientId)
                    .sequence(sequence)
                    .invocationId(invocationId)
                    .token(token)
                    .requestSlot(requestSlot)
                    .end(end)
                    .encodedLength();
        }
    }

    /** Reports the end of a booking. Runs numbered above {@code lastRun} never started. */
    public static final class BookingOver extends RequestMessage {
        public long invocationId;
        public long token;

        /** Number of the last run that started, or -1 if unknown. */
        public long lastRun;

        public InvocationState end;
        private final BookingOverEncoder encoder = new BookingOverEncoder();

        public BookingOver() {
            super(34);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(invocationId).add(token).add(lastRun).add(end.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .clientId(clientId)
                    .sequence(sequence)
                    .invocationId(invocationId)
                    .token(token)
                    .lastRun(lastRun)
                    .requestSlot(requestSlot)
                    .end(end)
                    .encodedLength();
        }
    }

    /** Reports that the request never reached the Raft log. */
    public static final class NotKnown extends RequestMessage {
        private final NotKnownEncoder encoder = new NotKnownEncoder();

        public NotKnown() {
            super(10);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .clientId(clientId)
                    .sequence(sequence)
                    .requestSlot(requestSlot)
                    .encodedLength();
        }
    }

    /** Returns the ID of a function that a client looked up by name. */
    public static final class FunctionResolved extends EgressMessage {
        public long correlationId;
        public long functionId;
        public long timeoutNs;
        public long maxPayloadLength;
        public RejectReason reason;
        private final FunctionResolvedEncoder encoder = new FunctionResolvedEncoder();

        public FunctionResolved() {
            super(11);
        }

        @Override
        void digest(final StateDigest digest) {
            digest.add(correlationId).add(functionId).add(timeoutNs).add(maxPayloadLength);
            digest.add(reason.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .correlationId(correlationId)
                    .functionId(functionId)
                    .timeoutNs(timeoutNs)
                    .maxPayloadLength(maxPayloadLength)
                    .reason(reason)
                    .encodedLength();
        }
    }

    /** Tells the client to register again. */
    public static final class ClientUnknown extends EgressMessage {
        public long clientId;
        public RejectReason reason;
        private final ClientUnknownEncoder encoder = new ClientUnknownEncoder();

        public ClientUnknown() {
            super(12);
        }

        @Override
        void digest(final StateDigest digest) {
            digest.add(clientId).add(reason.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return encoder.wrapAndApplyHeader(buffer, 0, header)
                    .clientId(clientId)
                    .reason(reason)
                    .encodedLength();
        }
    }
}
