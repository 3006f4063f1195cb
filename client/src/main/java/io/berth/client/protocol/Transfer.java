package io.berth.client.protocol;

/** Chunks of one call under one placement. It is over when its slot has anything else. */
abstract class Transfer {
    /** Timers of transfers are looked at so often. */
    static final long LOOK_NS = 50_000_000L;

    final RequestSlot slot;
    final Call call;
    private final long callId;
    private final long token;
    private final long sequence;

    /** As the worker has named it. */
    long id;

    Transfer(final RequestSlot slot) {
        this.slot = slot;
        call = slot.call;
        callId = call.callId;
        token = slot.placement.token;
        sequence = slot.placement.sequence;
    }

    final boolean isOver() {
        return slot.call != call
                || call.callId != callId
                || !slot.placed
                || slot.placement.token != token
                || slot.placement.sequence != sequence;
    }
}
