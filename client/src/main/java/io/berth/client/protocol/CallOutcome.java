package io.berth.client.protocol;

import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.wire.ResultAttributes;
import org.agrona.DirectBuffer;

/**
 * The end of one call, given to {@link ClientOutput#callEnded}. Reused: valid during the callback
 * only. Times are on the clock of {@code nowNs}.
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

    /** Of its last request; cleared once one is taken into the log. */
    final Rejection rejection = new Rejection();

    int attempts;

    /** Workers that were lost while they may have run it. */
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

    /** All of an array of its own that stands for the body of the Result; null: none does. */
    DirectBuffer whole;

    /** Time of {@link #placedNs()} where there was no placement. */
    public static final long NEVER = Long.MIN_VALUE;

    /** For a call for which nothing was asked yet. */
    void begin(final long intendedStartNs) {
        startedNs = intendedStartNs;
        attempts = 0;
        attributes = ResultAttributes.NONE;
        workersLost = 0;
        repeatedAfterLoss = false;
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

    /** The call has the placement in the slot, for one run or as a booking. */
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

    /**
     * @param message null: there is no result.
     */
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

    /**
     * @return as returned by {@link ClientProtocol#invoke}.
     */
    public long callId() {
        return callId;
    }

    /**
     * @return what the caller gave with the call.
     */
    public Object attachment() {
        return attachment;
    }

    public ClientEnd end() {
        return end;
    }

    public EndReason reason() {
        return reason;
    }

    /**
     * @return earliest sensible retry by the caller, 0: none known or no retry helps.
     */
    public long retryAfterNs() {
        return retryAfterNs;
    }

    /**
     * @return client id of the last request made for this call, 0: none was made.
     */
    public long clientId() {
        return clientId;
    }

    /**
     * @return request slot of the last request made for this call, -1: none was made.
     */
    public int requestSlot() {
        return requestSlot;
    }

    /**
     * @return sequence of the last request made for this call, 0: none was made.
     */
    public long sequence() {
        return sequence;
    }

    /**
     * @return number of the run under the booking of that request, 0: it was not under a booking.
     */
    public long run() {
        return run;
    }

    public long functionId() {
        return functionId;
    }

    /** The published version that its name led to; 0: the function itself. */
    public int version() {
        return version;
    }

    /**
     * @return invocation of the last placement or wait, 0: none known.
     */
    public long invocationId() {
        return invocationId;
    }

    /**
     * @return token of the last placement, 0: none.
     */
    public long token() {
        return token;
    }

    /**
     * @return worker of the last placement, 0: none.
     */
    public long workerId() {
        return workerId;
    }

    /**
     * @return how the last placement was made.
     */
    public PlacementKind kind() {
        return kind;
    }

    /**
     * @return the last rejection of the call: with {@link ClientEnd#NOT_RUN} for its reason, that
     *     of the call; with DEADLINE where a retry was still due, why it was.
     */
    public Rejection rejection() {
        return rejection;
    }

    /**
     * @return requests made, 0: none left this client.
     */
    public int attempts() {
        return attempts;
    }

    /**
     * @return the end in one line, as people read it.
     * @param function {@code tenant/function} of the call.
     */
    public String text(final String function) {
        final String text = EndText.of(end, reason, function, rejection);
        if (!repeatedAfterLoss) {
            return text;
        }
        return text
                + (text.indexOf(": ") < 0 ? ": " : ", ")
                + "retried once because its worker was lost"
                + (workersLost > 1 ? "; the next worker was lost, too" : "");
    }

    /**
     * @return the intended start of the call.
     */
    public long startedNs() {
        return startedNs;
    }

    /**
     * @return when the first placement of the call arrived, {@link #NEVER}: none.
     */
    public long placedNs() {
        return placedNs;
    }

    public long endedNs() {
        return endedNs;
    }

    /**
     * @return run time by the worker's word, 0: not known.
     */
    public long durationNs() {
        return durationNs;
    }

    /**
     * @return holds the result or the text of the function error; null where there is none.
     */
    public DirectBuffer result() {
        return result;
    }

    public int resultOffset() {
        return resultOffset;
    }

    public int resultLength() {
        return resultLength;
    }

    /** The result to keep, empty where there is none. A large one is not copied. */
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

    /** Of the result, if the call had attributes or wanted a stream. */
    public ResultAttributes attributes() {
        return attributes;
    }
}
