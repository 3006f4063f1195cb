package io.berth.client.protocol;

import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.wire.ResultAttributes;
import org.agrona.DirectBuffer;

/**
 * The outcome of one call, passed to {@link ClientOutput#callEnded}. The object is reused, so it is
 * valid only during the callback. Times use the clock of {@code nowNs}.
 */
public final class CallOutcome {
    private static final byte[] EMPTY = new byte[0];

    long callId;
    Object attachment;
    ClientEnd end;
    EndReason reason;
    long retryAfterNs;
    long clientId;
    int requestSlot;
    long sequence;
    long run;
    long functionId;
    int version;
    long invocationId;
    long token;
    long workerId;
    PlacementKind kind = PlacementKind.NONE;

    /** The last request's rejection; cleared when the cluster accepts a later request. */
    final Rejection rejection = new Rejection();

    String problem = "";

    int attempts;

    /** The number of workers that were lost while they may have been running this call. */
    int workersLost;

    boolean repeatedAfterLoss;
    long startedNs;
    long placedNs;
    long endedNs;
    long durationNs;
    DirectBuffer result;
    int resultOffset;
    int resultLength;
    ResultAttributes attributes = ResultAttributes.NONE;

    /** A result reassembled from chunks, which replaces the Result message's body; or null. */
    DirectBuffer whole;

    /** The value of {@link #placedNs()} for a call that was never placed. */
    public static final long NEVER = Long.MIN_VALUE;

    /** Resets this outcome for a new call. */
    void begin(final long intendedStartNs) {
        startedNs = intendedStartNs;
        attempts = 0;
        attributes = ResultAttributes.NONE;
        workersLost = 0;
        repeatedAfterLoss = false;
        problem = "";
        rejection.clear();
        clientId = 0;
        requestSlot = -1;
        sequence = 0;
        run = 0;
        version = 0;
        invocationId = 0;
        token = 0;
        workerId = 0;
        placedNs = NEVER;
        kind = PlacementKind.NONE;
    }

    /** Records the slot's placement, which is for a single run or is a booking. */
    void onPlaced(final long nowNs, final RequestSlot slot) {
        final Placement placement = slot.placement;
        clientId = placement.clientId;
        requestSlot = slot.index;
        sequence = slot.sequence;
        run = slot.booked ? placement.sequence : 0;
        token = placement.token;
        workerId = placement.workerId;
        kind = run > 1 ? PlacementKind.WARM : placement.kind;
        if (placedNs == NEVER) {
            placedNs = nowNs;
        }
    }

    /** Takes the result from the message, or clears it if the message is null. */
    void takeResult(final ResultDecoder message) {
        final boolean isKnown = message != null;
        durationNs = isKnown ? message.durationNs() : 0;
        result = isKnown ? message.buffer() : null;
        resultOffset = isKnown ? message.limit() + ResultDecoder.bodyHeaderLength() : 0;
        resultLength = isKnown ? message.bodyLength() : 0;
        if (isKnown && whole != null) {
            result = whole;
            resultOffset = 0;
            resultLength = whole.capacity();
        }
    }

    /** Returns the id that {@link ClientProtocol#invoke} returned. */
    public long callId() {
        return callId;
    }

    /** Returns the object that the caller attached to the call. */
    public Object attachment() {
        return attachment;
    }

    public ClientEnd end() {
        return end;
    }

    public EndReason reason() {
        return reason;
    }

    /** Returns how long to wait before a retry, or 0 if unknown or if a retry would not help. */
    public long retryAfterNs() {
        return retryAfterNs;
    }

    /** Returns the client id of the call's last request, or 0 if no request was sent. */
    public long clientId() {
        return clientId;
    }

    /** Returns the request slot of the call's last request, or -1 if no request was sent. */
    public int requestSlot() {
        return requestSlot;
    }

    /** Returns the sequence number of the call's last request, or 0 if no request was sent. */
    public long sequence() {
        return sequence;
    }

    /** Returns the run's number within its booking, or 0 if the call was not booked. */
    public long run() {
        return run;
    }

    public long functionId() {
        return functionId;
    }

    /** Returns the published version that the name resolved to, or 0 for the function itself. */
    public int version() {
        return version;
    }

    /** Returns the id of the invocation that was last placed or queued, or 0 if unknown. */
    public long invocationId() {
        return invocationId;
    }

    /** Returns the token of the last placement, or 0 if there was none. */
    public long token() {
        return token;
    }

    /** Returns the worker of the last placement, or 0 if there was none. */
    public long workerId() {
        return workerId;
    }

    /** Returns the kind of the last placement, such as warm or cold. */
    public PlacementKind kind() {
        return kind;
    }

    /**
     * Returns the call's last rejection. It explains a {@link ClientEnd#NOT_RUN} outcome, or why a
     * retry was pending when the deadline passed.
     */
    public Rejection rejection() {
        return rejection;
    }

    /** Returns what went wrong in this client or on its way to the cluster or a worker, or "". */
    public String problem() {
        return problem;
    }

    /** Returns the number of requests sent for this call, which may be 0. */
    public int attempts() {
        return attempts;
    }

    /** Describes the outcome in one line. {@code function} is {@code tenant/function}. */
    public String text(final String function) {
        final String text = EndText.with(EndText.of(end, reason, function, rejection), problem);
        if (!repeatedAfterLoss) {
            return text;
        }
        return text
                + (text.indexOf(": ") < 0 ? ": " : ", ")
                + "retried once because its worker was lost"
                + (workersLost > 1 ? "; the next worker was lost, too" : "");
    }

    /** Returns the call's intended start time. */
    public long startedNs() {
        return startedNs;
    }

    /** Returns when the call's first placement arrived, or {@link #NEVER}. */
    public long placedNs() {
        return placedNs;
    }

    public long endedNs() {
        return endedNs;
    }

    /** Returns the run time that the worker reported, or 0 if unknown. */
    public long durationNs() {
        return durationNs;
    }

    /** Returns the buffer with the result or the function's error text, or null. */
    public DirectBuffer result() {
        return result;
    }

    public int resultOffset() {
        return resultOffset;
    }

    public int resultLength() {
        return resultLength;
    }

    /** Returns the result as an array that the caller may keep. Large results are not copied. */
    public byte[] resultBytes() {
        if (resultLength == 0) {
            return EMPTY;
        }
        if (result == whole) {
            return whole.byteArray();
        }
        final byte[] copy = new byte[resultLength];
        result.getBytes(resultOffset, copy);
        return copy;
    }

    /** Returns the result's attributes, sent only if the call had attributes or wanted a stream. */
    public ResultAttributes attributes() {
        return attributes;
    }
}
