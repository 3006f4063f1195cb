package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;

/**
 * Runs that write parts for a caller who takes the result whole. One that gets long is held back
 * until there is room for the longest result, so that those which go on can always finish.
 */
final class Collectors {
    private final SandboxRuntime runtime;
    private final ArrayList<Delivery> goingOn = new ArrayList<>();
    private final ArrayDeque<Delivery> heldBack = new ArrayDeque<>();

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
        goingOn.remove(parts);
        heldBack.remove(parts);
    }

    int poll(final long roomBytes) {
        int work = 0;
        while (!heldBack.isEmpty() && (long) goingOn.size() * PayloadLimits.WHOLE <= roomBytes) {
            final Delivery parts = heldBack.poll();
            goingOn.add(parts);
            take(parts, parts.untaken);
            work++;
        }
        return work;
    }

    private void take(final Delivery parts, final int length) {
        runtime.resultTaken(parts.slot.sandbox.id, parts.slot.index, parts.token, length);
    }
}
