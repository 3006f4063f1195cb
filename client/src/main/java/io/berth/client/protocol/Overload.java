package io.berth.client.protocol;

import io.berth.wire.SplitMix;

/** Decides which of a function's held calls to give up while its callers time out (rule 63). */
final class Overload {
    /** An overload counts as over this long after the last call that was too late. */
    private static final long LASTS_NS = 3_000_000_000L;

    /** Fewer late calls may be one impatient caller, which must not cost the others their calls. */
    private static final int LATE_CALLS = 16;

    /**
     * Callers that leave together, as when a program stops, are all noticed within about a second.
     * Only late calls that keep coming for longer show that callers time out.
     */
    private static final long PERSISTENT_NS = 1_500_000_000L;

    /** Before calls are rejected, a pause of this length separates two series of late calls. */
    private static final long PAUSE_NS = 1_000_000_000L;

    /** Newer calls overtake a call of this age, so it would only wait for its caller's timeout. */
    private static final long HOPELESS_NS = 100_000_000L;

    /** One in this many calls keeps waiting, to show whether callers still time out. */
    private static final int PROBE_EVERY = 16;

    /** Bounds the calls that one impatient caller can cost the others. */
    private static final int SHED_PER_LATE_CALL = 2 * PROBE_EVERY;

    private long firstLateNs;
    private long lastLateNs = Long.MIN_VALUE;
    private long lateCalls;
    private long shedCalls;

    /** Whether the newest calls are served first, because their callers are still there. */
    boolean isOn(final long nowNs) {
        return nowNs < lastLateNs + LASTS_NS;
    }

    void onLate(final long nowNs) {
        if (!isShedding(nowNs) && nowNs >= lastLateNs + PAUSE_NS) {
            firstLateNs = nowNs;
            lateCalls = 0;
            shedCalls = 0;
        }
        lateCalls++;
        lastLateNs = nowNs;
    }

    boolean isShedding(final long nowNs) {
        return isOn(nowNs) && lateCalls >= LATE_CALLS && lastLateNs - firstLateNs >= PERSISTENT_NS;
    }

    void onShed() {
        shedCalls++;
    }

    /** Whether to reject the call now, given the time for which a call occupies a slot. */
    boolean sheds(final long nowNs, final Call call, final long slotNs) {
        return isShedding(nowNs)
                && shedCalls < lateCalls * SHED_PER_LATE_CALL
                && !call.request.mayWait()
                && nowNs - call.outcome.startedNs >= HOPELESS_NS + slotNs
                && SplitMix.mix(call.callId) % PROBE_EVERY != 0;
    }
}
