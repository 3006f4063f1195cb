package io.berth.placement;

import io.berth.placement.state.PlacementState;
import io.berth.placement.state.StateDigest;

/** Does the work around every log entry: digest, cluster time, due deadlines and sweeps. */
public final class LogEntries {
    public final PlacementCore core;
    public final StateDigest digest;
    private final PlacementState state;
    private long count;
    private long digestBefore = StateDigest.START;

    LogEntries(final PlacementCore core, final StateDigest digest) {
        this.core = core;
        state = core.state;
        this.digest = digest;
    }

    /** Returns the number of log entries opened so far. */
    public long count() {
        return count;
    }

    /** Returns the rolling digest as it was before the newest entry. */
    public long digestBefore() {
        return digestBefore;
    }

    void restore(final long restoredCount, final long restoredDigestBefore) {
        count = restoredCount;
        digestBefore = restoredDigestBefore;
    }

    /** Counts and digests an entry of this kind without moving time. */
    void open(final int kind) {
        digestBefore = digest.value();
        count++;
        digest.add(kind);
        core.starts.choice.entryBegins();
        core.steps.open(StepBudget.COMMAND);
    }

    /** Opens an entry, advances cluster time (rule 7), runs due work and returns the digest. */
    public StateDigest begin(final int kind, final long timestampNs) {
        open(kind);
        digest.add(timestampNs);
        state.time.advance(timestampNs);
        if (state.isInitialised() && !core.epochs.isClosed()) {
            core.steps.open(StepBudget.DUE);
            core.deadlines.runDue();
            core.steps.open(StepBudget.SWEEPS_BEFORE);
            core.sweeps.run();
            core.steps.open(StepBudget.COMMAND);
        }
        return digest;
    }

    /** Opens a skipped entry, which only advances cluster time. */
    void openSkipped(final int kind, final long timestampNs, final long logPosition) {
        open(kind);
        digest.add(timestampNs).add(logPosition);
        state.time.advance(timestampNs);
    }

    /** Re-arms the timer after a skipped entry, which may have been the awaited timer event. */
    void endSkipped() {
        core.deadlines.disarm();
        if (state.isInitialised()) {
            core.deadlines.arm();
        }
    }

    void end() {
        if (!state.isInitialised()) {
            return;
        }
        if (core.epochs.isClosed()) {
            core.epochs.step();
        } else {
            serve();
        }
        if (core.digestWalk.hasWork()) {
            core.digestWalk.step(count, digest);
        }
        core.deadlines.arm();
    }

    private void serve() {
        core.steps.open(StepBudget.SWEEPS_AFTER);
        core.sweeps.run();
        core.steps.open(StepBudget.PROVISIONED);
        core.provisioned.run();
        core.steps.open(StepBudget.SERVED);
        core.scheduler.drain();
    }
}
