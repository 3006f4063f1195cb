package io.berth.client.protocol;

import io.berth.schemas.protocol.HoldCallsDecoder;
import io.berth.schemas.protocol.RejectReason;

/**
 * Holds back new calls at the leader's request, because even rejecting them would add entries to
 * its Raft log. When the hold expires, one call probes the leader; a response without a new hold
 * lifts it.
 */
final class CallHold {
    private final Rejection word = new Rejection();
    private long untilNs;
    private boolean trying;

    void begin(final long nowNs, final HoldCallsDecoder message) {
        word.set(
                message.reason(),
                RejectReason.NONE,
                Math.max(1, message.retryAfterNs()),
                0,
                message.freeBytes() >> 20,
                0);
        untilNs = Alarm.after(nowNs, word.retryAfterNs);
        trying = false;
    }

    void end() {
        word.clear();
        trying = false;
    }

    /** The rejection for calls that cannot wait out the hold. Its reason is NONE without a hold. */
    Rejection word() {
        return word;
    }

    /** Returns the earliest start of the next call, or {@link Long#MIN_VALUE} without a hold. */
    long fromNs() {
        return word.reason == EndReason.NONE ? Long.MIN_VALUE : untilNs;
    }

    void onBegun(final long nowNs) {
        if (word.reason != EndReason.NONE) {
            untilNs = Alarm.after(nowNs, word.retryAfterNs);
            trying = true;
        }
    }

    void onAnswer() {
        if (trying) {
            end();
        }
    }
}
