package io.berth.worker.load;

/**
 * A worker's spare sandboxes, and what became of them since the worker started.
 *
 * @param ready the spares that wait for a function.
 * @param failed the spares that did not start, died, or did not take their function.
 */
public record SpareCounts(int ready, long failed, long startsWithSpare, long startsWithoutSpare) {
    /** The counts of a worker that has started no process. */
    public static final SpareCounts NONE = new SpareCounts(0, 0, 0, 0);
}
