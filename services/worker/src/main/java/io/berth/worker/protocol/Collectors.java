package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import java.util.ArrayList;

/**
 * Bounds the memory of runs that stream to a caller who wants a buffered result. A run with long
 * output is paused until its function has room for a maximum-size result, so active runs can
 * finish.
 */
final class Collectors {
    private final SandboxRuntime runtime;
    private final ArrayList<Delivery> goingOn = new ArrayList<>();
    private final ArrayList<Delivery> heldBack = new ArrayList<>();
    private final MemoryShares shares = new MemoryShares();

    Collectors(final SandboxRuntime runtime) {
        this.runtime = runtime;
    }

    void onPart(final Delivery parts, final int length) {
        if (parts.length < PayloadLimits.WINDOW || goingOn.contains(parts)) {
            take(parts, length);
            return;
        }
        if (parts.untaken == 0) {
            heldBack.add(parts);
        }
        parts.untaken += length;
    }

    void onEnded(final Delivery parts) {
        if (goingOn.remove(parts)) {
            shares.add(parts.slot, -PayloadLimits.WHOLE);
        }
        heldBack.remove(parts);
    }

    /**
     * Charges undelivered results at half their size, capped at half a maximum-size result, so that
     * the tails of slow streams don't block other runs.
     */
    void onUndelivered(final RunSlot slot, final int moreBytes) {
        final int counted = Math.min(Math.abs(moreBytes), PayloadLimits.WHOLE) / 2;
        shares.add(slot, moreBytes < 0 ? -counted : counted);
    }

    int poll(final long budget) {
        int work = 0;
        int next = 0;
        while (next < heldBack.size()) {
            if (shares.allowsMore(heldBack.get(next).slot, budget)) {
                final Delivery parts = heldBack.remove(next);
                goingOn.add(parts);
                shares.add(parts.slot, PayloadLimits.WHOLE);
                take(parts, parts.untaken);
                work++;
            } else {
                next++;
            }
        }
        return work;
    }

    private void take(final Delivery parts, final int length) {
        runtime.resultTaken(parts.slot.sandbox.id, parts.slot.index, parts.token, length);
    }
}
