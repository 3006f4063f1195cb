package io.berth.worker.load;

import io.berth.kernel.CpuTime;
import java.util.List;

/**
 * Turns a sandbox's cumulative CPU time into samples, separating its startup from its calls. The
 * methods run on the meter's thread.
 */
final class SandboxSampler {
    /** An idle sandbox that used this much CPU time in a round is read again in the next. */
    private static final long BACKGROUND_NS = 1_000_000;

    final long id;

    /** Written and read only by the protocol's thread. */
    boolean isGone;

    private final Metered sandbox;
    private CpuTime sampled = CpuTime.ZERO;
    private CpuTime atReady;
    private boolean needsReading = true;

    /** The CPU time that a sandbox has used since its previous sample. */
    record Sample(SandboxSampler of, CpuTime time, boolean isStart, long peakBytes) {}

    SandboxSampler(final long id, final Metered sandbox) {
        this.id = id;
        this.sandbox = sandbox;
    }

    /** Attributes all CPU time so far to the sandbox's startup. */
    void onReady() {
        atReady = sandbox.cpuTime();
    }

    /** Adds the sandbox's samples to a round. Returns whether the sandbox is starting or active. */
    boolean sample(final List<Sample> round) {
        final boolean isActive = atReady == null || sandbox.isActive();
        if (isActive || needsReading) {
            if (atReady != null) {
                add(round, atReady, true);
            }
            final long usedNs = add(round, sandbox.cpuTime(), atReady == null);
            needsReading = isActive || usedNs >= BACKGROUND_NS;
        }
        return isActive;
    }

    private long add(final List<Sample> round, final CpuTime total, final boolean isStart) {
        final CpuTime used = total.minus(sampled);
        if (used.cpuNs() > 0) {
            round.add(new Sample(this, used, isStart, sandbox.peakMemoryBytes()));
            sampled = total;
        }
        return used.cpuNs();
    }
}
