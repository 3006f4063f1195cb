package io.berth.simulation;

import io.berth.simulation.model.Call;
import java.util.List;

/**
 * Hooks that inject a violation, so that a test can show that the checker finds it. The defaults
 * change nothing.
 */
public interface Tampering {
    /** Injects nothing and enables the reference model. */
    Tampering NONE =
            new Tampering() {
                @Override
                public boolean asksTheTwin() {
                    return true;
                }
            };

    /** Returns the entry that the state machine gets. The checker sees the original. */
    default List<Call> entry(final List<Call> entry) {
        return entry;
    }

    /** Returns the outputs that peers and the checker see instead of the real outputs. */
    default List<Call> outputs(final List<Call> outputs) {
        return outputs;
    }

    /** Returns the entry that the state machine's copy gets instead of the original. */
    default List<Call> copiedEntry(final List<Call> entry) {
        return entry;
    }

    /** Returns whether the state machine's own invariant check runs, besides the checkers. */
    default boolean asksTheStateItself() {
        return true;
    }

    /** Returns whether the reference model runs; it could preempt the check under test. */
    default boolean asksTheTwin() {
        return false;
    }

    /** Returns the lease duration that is sent to a worker. */
    default long leaseNs(final long leaseNs) {
        return leaseNs;
    }

    /** Returns whether only client and worker histories are checked, and not the Raft log. */
    default boolean asksOnlyTheHistory() {
        return false;
    }
}
