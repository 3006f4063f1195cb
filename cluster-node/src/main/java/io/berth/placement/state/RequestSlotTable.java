package io.berth.placement.state;

import io.berth.schemas.snapshot.RequestSlotsEncoder;

/** Clients' request slots, indexed by the client's slot base plus the slot number. */
public final class RequestSlotTable extends RecordTable {
    /** Values of {@link #STATE}; the other values are those of InvocationState. */
    public static final int EMPTY = 0;

    public static final int OPEN = 1;
    public static final int TOMBSTONE = 2;

    private static final RowLayout ROW = new RowLayout(new RequestSlotsEncoder());

    /** Sequence number of the slot's last request, or 0 for none. */
    public static final LongColumn SEQUENCE = ROW.word("sequence");

    /** Function ID of the last request. */
    public static final LongColumn FUNCTION_ID = ROW.word("functionId");

    /** The last request's flags (upper half) and payload length (lower half). */
    public static final LongColumn FINGERPRINT = ROW.word("fingerprint");

    /** The response's invocation ID or, for a rejection, the limit's owner. */
    public static final LongColumn ANSWER_ID = ROW.word("answerId");

    /** The response's token or, for a rejection, the limit's usage (upper half) and maximum. */
    public static final LongColumn ANSWER_TOKEN = ROW.word("answerToken");

    /** For a rejection, the suggested retry delay. */
    public static final LongColumn RETRY_AFTER_NS = ROW.word("retryAfterNs");

    /** EMPTY, OPEN, TOMBSTONE, or the request's final InvocationState. */
    public static final IntColumn STATE = ROW.bits("state", 4);

    /** For a rejection, the RejectReason, with the cause in the second byte. */
    public static final IntColumn REASON = ROW.int32("reason");

    /** A finished booking's last run number, or -1 if unknown. Shares a rejection's column. */
    public static final LongColumn LAST_RUN = RETRY_AFTER_NS;

    /** 1 if the finished request was a booking. Shares a rejection's column. */
    public static final IntColumn WAS_BOOKING = REASON;

    /** Index of the invocation while it is open. */
    public static final IntColumn INVOCATION = ROW.index("invocation");

    RequestSlotTable() {
        super(ROW);
    }

    /** Saves only slots that have held a request; the others are rebuilt from the clients. */
    @Override
    boolean isSaved(final int index) {
        return isLive(index) && get(index, SEQUENCE) != 0;
    }

    /** Makes the slots of a new block live and empty. */
    public void openBlock(final int base, final int count) {
        for (int slot = base; slot < base + count; slot++) {
            restoreLive(slot, 1);
        }
    }

    public void closeBlock(final int base, final int count) {
        for (int slot = base; slot < base + count; slot++) {
            retire(slot);
        }
    }
}
