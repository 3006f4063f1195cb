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
 * One call in an {@link ActiveSandbox}. The worker's thread makes it; it belongs to the sandbox
 * until that hands it back with its result.
 */
public final class Run extends NoticeQueue.Notice implements LoggedCall {
    final long sandboxId;
    final int slot;
    final long token;
    private final long placedId;
    private final long invocationId;
    private final long timeoutNs;
    private final long begunNs = System.nanoTime();
    private final CallAttributes attributes;
    private String requestId;
    private byte[] payload;

    /** Stands for a large payload. */
    private PayloadLoan loan;

    private volatile ResultParts parts;
    private boolean returned;
    private byte[] result;
    private ResultAttributes resultAttributes = ResultAttributes.NONE;

    Run(final RunDecoder run, final RunInput input) {
        sandboxId = run.sandboxId();
        slot = run.sandboxSlot();
        token = run.token();
        placedId = run.invocationId();
        invocationId = idOf(run);
        timeoutNs = run.timeoutNs();
        attributes = input.attributes();
        requestId = attributes.requestId();
        loan = input.lendPayload();
        payload = loan == null ? input.takePayload() : null;
    }

    /** Runs under one booking share its invocation; a function is to tell them apart. */
    private static long idOf(final RunDecoder run) {
        final boolean isFirst = !BookingMark.isBooking(run.payloadLength()) || run.sequence() == 1;
        return isFirst
                ? run.invocationId()
                : Long.MIN_VALUE
                        | SplitMix.mix(run.invocationId() + run.sequence() * SplitMix.STEP);
    }

    public long invocationId() {
        return invocationId;
    }

    @Override
    public long placedId() {
        return placedId;
    }

    @Override
    public String requestId() {
        return requestId.isEmpty() ? Long.toString(invocationId) : requestId;
    }

    /** Names it otherwise than its caller did. */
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

    long elapsedNs() {
        return System.nanoTime() - begunNs;
    }

    /** Until its time limit; 0 when that has passed. */
    public long remainingNs() {
        return Math.max(0, timeoutNs - elapsedNs());
    }

    /** In place of {@link #takePayload}; null: it is a small one. */
    public PayloadLoan takeLoan() {
        final PayloadLoan taken = loan;
        loan = null;
        return taken;
    }

    /** Once: an idle sandbox keeps no payload. */
    public byte[] takePayload() {
        final byte[] taken = loan == null ? payload : loan.take();
        payload = null;
        loan = null;
        return taken;
    }

    /**
     * Begins a result that goes on in parts.
     *
     * @param onRoom hears on the worker's thread that parts that were full are so no longer.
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
     * Sets how it has ended.
     *
     * @param body the result, its last part, or the error; null: none.
     * @param type content type of a result, or the type of an error; may be empty.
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
        if (resultAttributes != ResultAttributes.NONE) {
            listener.onResultAttributes(sandboxId, slot, token, resultAttributes);
        }
        final byte[] body = result;
        result = null; // an idle sandbox keeps no result
        listener.onRunEnded(nowNs, sandboxId, slot, token, returned, body);
    }
}
