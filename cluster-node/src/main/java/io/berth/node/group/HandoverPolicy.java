package io.berth.node.group;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Decides when a leader with a low disk steps down, and logs why. Single-threaded. */
final class HandoverPolicy {
    private static final long FIRST_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LONGEST_PAUSE_NS = TimeUnit.HOURS.toNanos(1);

    private final BooleanSupplier hasSuccessor;
    private final Consumer<String> log;
    private long steppedDownNs;
    private long pauseNs;
    private boolean hasWarned;

    HandoverPolicy(final BooleanSupplier hasSuccessor, final Consumer<String> log) {
        this.hasSuccessor = hasSuccessor;
        this.log = log;
    }

    /** A successor needs a margin, so that members with equally full disks do not take turns. */
    static boolean hasMargin(final long freeBytes, final long neededBytes) {
        return freeBytes >= neededBytes + neededBytes / 4;
    }

    /** Returns whether to step down now. A member that is elected again waits longer each time. */
    boolean stepsDown(
            final long nowNs, final boolean leads, final long freeBytes, final long neededBytes) {
        if (hasMargin(freeBytes, neededBytes)) {
            pauseNs = 0;
            hasWarned = false;
        }
        if (!leads || freeBytes >= neededBytes || pauseNs > 0 && nowNs - steppedDownNs < pauseNs) {
            return false;
        }
        final String reason =
                "its disk has "
                        + (freeBytes >> 20)
                        + " MiB free, and a leader needs "
                        + (neededBytes >> 20)
                        + " MiB";
        if (!hasSuccessor.getAsBoolean()) {
            if (!hasWarned) {
                log.accept("refuses new work, and no other member can take over: " + reason);
            }
            hasWarned = true;
            return false;
        }
        log.accept("hands over the leadership: " + reason);
        steppedDownNs = nowNs;
        pauseNs = Math.min(Math.max(FIRST_PAUSE_NS, 2 * pauseNs), LONGEST_PAUSE_NS);
        hasWarned = false;
        return true;
    }
}
