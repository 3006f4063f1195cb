package io.berth.node.member;

import java.util.Set;

/** How many threads a node has and how they wait. */
public enum NodeProfile {
    /**
     * For small machines. Driver, archive and consensus module share one thread and the service has
     * another. Both threads block when idle.
     */
    DEV(4 << 20, 64 << 10, 1 << 20, 2, Set.of()),

    /**
     * One thread per component. Threads on the message path spin and need a core each. The
     * conductors and the replayer park and share one core.
     */
    LOW_LATENCY(
            64 << 20,
            256 << 10,
            16 << 20,
            5,
            Set.of(
                    NodeThreads.RECEIVER,
                    NodeThreads.SENDER,
                    NodeThreads.RECORDER,
                    NodeThreads.CONSENSUS,
                    NodeThreads.SERVICE));

    public final int logTermLength;
    public final int egressTermLength;
    public final int ipcTermLength;
    private final int pathThreads;
    private final Set<String> spinning;

    NodeProfile(
            final int logTermLength,
            final int egressTermLength,
            final int ipcTermLength,
            final int pathThreads,
            final Set<String> spinning) {
        this.logTermLength = logTermLength;
        this.egressTermLength = egressTermLength;
        this.ipcTermLength = ipcTermLength;
        this.pathThreads = pathThreads;
        this.spinning = spinning;
    }

    /** Returns the number of threads on the message path. */
    public int pathThreads() {
        return pathThreads;
    }

    /** Returns the number of spinning threads, each of which needs a dedicated core. */
    public int spinningThreads() {
        return spinning.size();
    }

    public boolean isSpinning(final String threadName) {
        return spinning.contains(threadName);
    }
}
