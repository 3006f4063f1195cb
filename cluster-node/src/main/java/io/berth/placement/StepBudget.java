package io.berth.placement;

import io.berth.placement.state.CapacityIndex;

/**
 * Bounds the work that one log entry does beyond its own command, in steps rather than time (rule
 * 34). A changed record, grant, completion or deadline costs one step, a start two, and an examined
 * sandbox or worker a quarter. Each phase of an entry has its own budget, so that none starves
 * another, and may overdraw it by one operation. Unfinished work is kept in the state for the next
 * entry. The budget is refilled for each phase and so is not part of the state.
 *
 * <p>A command's own work is bounded by its message or by a table size (4,096 request slots per
 * client, 1,024 confirmed or 64 resent commands, 1,024 list entries). Work on all sandboxes of a
 * worker, zone or function is left to sweeps. A change of rate policy visits all functions in one
 * entry, because every bucket must be filled at the old rate up to that entry.
 */
final class StepBudget {
    /** Steps for due deadlines. */
    static final int DUE = 96;

    /** Steps for sweeps before the command. */
    static final int SWEEPS_BEFORE = 32;

    /** Steps for deferrable work that the command itself triggers. */
    static final int COMMAND = 64;

    /** Steps for sweeps after the command. */
    static final int SWEEPS_AFTER = 64;

    /** Steps for starting provisioned sandboxes. */
    static final int PROVISIONED = 48;

    /** Steps for grants and starts that serve queued invocations. */
    static final int SERVED = 128;

    /** Number of search nodes, such as those of a {@link CapacityIndex}, that cost one step. */
    private static final int NODES = 128;

    private int left;
    private int nodes;
    private long taken;

    /** Starts a phase of a log entry with this budget. */
    void open(final int steps) {
        left = steps;
        nodes = 0;
    }

    boolean areLeft() {
        return left > 0;
    }

    void take(final int steps) {
        left -= steps;
        taken += steps;
    }

    /** Charges for nodes or records that were examined but not changed. */
    void takeNodes(final int newNodes) {
        nodes += newNodes;
        if (nodes >= NODES) {
            take(nodes / NODES);
            nodes %= NODES;
        }
    }

    /** Returns the total steps taken in all entries, for inspection. */
    long taken() {
        return taken;
    }
}
