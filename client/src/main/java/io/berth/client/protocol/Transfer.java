package io.berth.client.protocol;

/** A chunked upload or download. It is over once its slot has another call or placement. */
abstract class Transfer {
    /** The interval at which the timers of transfers are checked. */
    static final long LOOK_NS = 50_000_000L;

    final RequestSlot slot;
    final Call call;
    private final long callId;
    private final long token;
    private final long sequence;

    /** The transfer id that the worker assigned. */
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
