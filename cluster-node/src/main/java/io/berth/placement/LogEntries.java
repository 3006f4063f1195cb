package io.berth.placement;

import io.berth.placement.state.PlacementState;
import io.berth.placement.state.StateDigest;

/** What every log entry begins and ends with: the digest, cluster time, due deadlines, sweeps. */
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

    /**
     * @return entries opened so far.
     */
    public long count() {
        return count;
    }

    /**
     * @return rolling digest before the newest entry.
     */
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

    /**
     * Opens an entry, moves cluster time (rule 7) and runs what is due.
     *
     * @return the digest, for what the entry says.
     */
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

    /** Opens an entry that is left out: nothing is run but time, and the timer is armed anew. */
    void openSkipped(final int kind, final long timestampNs, final long logPosition) {
        open(kind);
        digest.add(timestampNs).add(logPosition);
        state.time.advance(timestampNs);
    }

    /** The entry may have been the very timer that the state waits for: it is armed again. */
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
