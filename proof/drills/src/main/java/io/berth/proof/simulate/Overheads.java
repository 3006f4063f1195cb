package io.berth.proof.simulate;

/**
 * The CPU time that a simulation charges beside the functions' own.
 *
 * @param entryNs for a log entry, on the first worker's host.
 * @param messageNs for a client's message to a worker.
 * @param youngNs for a sandbox's first run, since its interpreter has compiled nothing yet. It
 *     falls to 0 over {@value #YOUNG_RUNS} runs.
 */
record Overheads(long entryNs, long messageNs, long youngNs) {
    static final Overheads NONE = new Overheads(0, 0, 0);

    /** About what a local cluster with a Node function needs. */
    static final Overheads LOCAL_CLUSTER = new Overheads(150_000, 130_000, 600_000);

    private static final int YOUNG_RUNS = 500;

    long ofRun(final long earlierRuns) {
        return youngNs * Math.max(0, YOUNG_RUNS - earlierRuns) / YOUNG_RUNS;
    }
}
