package io.berth.worker.sandbox;

import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.BookingMark;
import io.berth.wire.CallAttributes;
import io.berth.wire.ResultAttributes;
import io.berth.wire.SplitMix;
import io.berth.worker.logs.LoggedCall;
import io.berth.worker.protocol.PayloadLoan;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.SandboxListener;
import java.util.function.LongConsumer;

/**
 * One call in an {@link ActiveSandbox}. The worker's thread creates it, and the sandbox owns it
 * until it reports the result.
 */
public final class Run extends NoticeQueue.Notice implements LoggedCall {
    final long sandboxId;
    final int slot;
    final long token;

    /** The group that wakes this run's thread, or null if the worker does. */
    Relay relay;

    /** The thread that the relay must wake, until that thread has taken this run. */
    volatile Thread sleeper;

    private final long placedId;
    private final boolean isBooked;
    private final long timeoutNs;
    private final long number;
    private final CallAttributes attributes;
    private long begunNs = System.nanoTime();
    private String requestId;

    /** Null unless the run is sent ahead or has a follower, which keeps other runs small. */
    private Link link;

    private byte[] payload;

    /** The borrowed buffer of a large payload, or null if {@link #payload} holds a copy. */
    private PayloadLoan loan;

    private volatile ResultParts parts;
    private boolean returned;
    private byte[] result;
    private ResultAttributes resultAttributes = ResultAttributes.NONE;

    /** A run's place among the runs that wait in a sandbox. */
    private static final class Link {
        private long ticket;
        private long beginByNs;

        /** The ticket of the run that the sandbox takes next, or 0. */
        private long follower;
    }

    Run(final RunDecoder run, final RunInput input) {
        sandboxId = run.sandboxId();
        slot = run.sandboxSlot();
        token = run.token();
        placedId = run.invocationId();
        isBooked = BookingMark.isBooking(run.payloadLength());
        timeoutNs = run.timeoutNs();
        number = run.sequence();
        attributes = input.attributes();
        requestId = attributes.requestId();
        loan = input.lendPayload();
        payload = loan == null ? input.takePayload() : null;
    }

    /** Derives a distinct ID for each run of a booking, since they share one invocation ID. */
    public long invocationId() {
        return !isBooked || number == 1
                ? placedId
                : Long.MIN_VALUE | SplitMix.mix(placedId + number * SplitMix.STEP);
    }

    @Override
    public long placedId() {
        return placedId;
    }

    @Override
    public String requestId() {
        return requestId.isEmpty() ? Long.toString(invocationId()) : requestId;
    }

    /** Replaces the request ID that the caller supplied. */
    public void requestId(final String id) {
        requestId = id;
    }

    @Override
    public boolean wantsTail() {
        return attributes.wantsLogTail();
    }

    public CallAttributes attributes() {
        return attributes;
    }

    void sendAhead(final long ticket, final long beginByNs) {
        link = new Link();
        link.ticket = ticket;
        link.beginByNs = beginByNs;
    }

    /** Returns the number that identifies a run that is sent ahead, or 0 for any other run. */
    public long ticket() {
        return link == null ? 0 : link.ticket;
    }

    /** Returns the time by which a run that is sent ahead must begin. */
    public long beginByNs() {
        return link.beginByNs;
    }

    /** Whether this run comes directly after the other one in their booking. */
    public boolean follows(final Run other) {
        return token == other.token && number == other.number + 1;
    }

    /** Begins a run that was sent ahead. Must be called before this run's end is reported. */
    public void passTo(final Run next) {
        link = link == null ? new Link() : link;
        link.follower = next.ticket();
        final long nowNs = System.nanoTime();
        // The run was admitted only until then, so a stall must not extend its timeout.
        next.begunNs = nowNs - next.beginByNs() < 0 ? nowNs : next.beginByNs();
    }

    /** Returns the time since the run began. */
    public long elapsedNs() {
        return System.nanoTime() - begunNs;
    }

    /** Returns the time left until the run's timeout, or 0 if it has passed. */
    public long remainingNs() {
        return Math.max(0, timeoutNs - elapsedNs());
    }

    /** Takes a large payload without copying. If this returns null, use {@link #takePayload}. */
    public PayloadLoan takeLoan() {
        final PayloadLoan taken = loan;
        loan = null;
        return taken;
    }

    /** Returns the payload, once only, so that an idle sandbox does not retain it. */
    public byte[] takePayload() {
        final byte[] taken = loan == null ? payload : loan.take();
        payload = null;
        loan = null;
        return taken;
    }

    /**
     * Starts a streamed result.
     *
     * @param onRoom runs on the worker's thread when the stream's buffer is no longer full.
     */
    public ResultParts stream(
            final NoticeQueue notices, final String contentType, final Runnable onRoom) {
        parts = new ResultParts(this, notices, contentType, onRoom);
        return parts;
    }

    void taken(final int bytes) {
        if (parts != null) {
            parts.taken(bytes);
        }
    }

    /**
     * Sets the run's outcome.
     *
     * @param body the result, its last part, or the error; may be null.
     * @param type the result's content type or the error's type; may be empty.
     */
    public Run end(
            final boolean hasReturned, final byte[] body, final String type, final byte[] logTail) {
        payload = null;
        loan = null;
        returned = hasReturned;
        result = body;
        if (parts != null) {
            parts.close();
        }
        if (attributes != CallAttributes.NONE || !type.isEmpty()) {
            final String streamed = parts == null ? "" : parts.contentType();
            resultAttributes =
                    new ResultAttributes(returned ? type : streamed, returned ? "" : type, logTail);
        }
        return this;
    }

    @Override
    void deliver(final long nowNs, final SandboxListener listener, final LongConsumer gone) {
        if (link != null && link.follower != 0) {
            listener.onRunFollowed(sandboxId, link.follower);
        }
        listener.onRunEnded(nowNs, sandboxId, slot, token, returned, takeResult(listener));
    }

    void answer(final long nowNs, final SandboxListener listener) {
        listener.onRunAnswered(nowNs, sandboxId, slot, token, returned, takeResult(listener));
    }

    /** Passes on the attributes, which must precede the result. */
    private byte[] takeResult(final SandboxListener listener) {
        if (resultAttributes != ResultAttributes.NONE) {
            listener.onResultAttributes(sandboxId, slot, token, resultAttributes);
        }
        final byte[] body = result;
        result = null; // an idle sandbox keeps no result
        return body;
    }
}
