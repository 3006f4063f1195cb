package io.berth.proof.failover;

import io.berth.proof.load.LoadCall;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The worst placement latency in each time step. The step length doubles as the run grows, so that
 * memory stays bounded. Thread safe.
 */
final class LatencySeries implements Consumer<LoadCall> {
    private static final int MAX_STEPS = 1 << 14;
    private static final long FIRST_STEP_NS = 10_000_000L;

    private final long[] worstNs = new long[MAX_STEPS];
    private long startNs = Long.MIN_VALUE;
    private long stepNs = FIRST_STEP_NS;
    private int steps;

    @Override
    public void accept(final LoadCall call) {
        record(call.startNs(), (call.isPlaced() ? call.placedNs() : call.endNs()) - call.startNs());
    }

    /** Records the latency of an invocation that was due at {@code intendedNs}. */
    synchronized void record(final long intendedNs, final long latencyNs) {
        if (startNs == Long.MIN_VALUE) {
            startNs = intendedNs;
        }
        while ((intendedNs - startNs) / stepNs >= MAX_STEPS) {
            halve();
        }
        final int step = (int) (Math.max(0, intendedNs - startNs) / stepNs);
        steps = Math.max(steps, step + 1);
        worstNs[step] = Math.max(worstNs[step], latencyNs);
    }

    private void halve() {
        for (int i = 0; i < MAX_STEPS / 2; i++) {
            worstNs[i] = Math.max(worstNs[2 * i], worstNs[2 * i + 1]);
        }
        Arrays.fill(worstNs, MAX_STEPS / 2, MAX_STEPS, 0);
        stepNs *= 2;
        steps = (steps + 1) / 2;
    }

    /** Intended start of the first invocation recorded. */
    synchronized long startNs() {
        return startNs;
    }

    synchronized long stepNs() {
        return stepNs;
    }

    /** Returns the worst latency of each step, or 0 for a step without invocations. */
    synchronized long[] worstNs() {
        return Arrays.copyOf(worstNs, steps);
    }
}
