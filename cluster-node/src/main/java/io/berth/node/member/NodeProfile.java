package io.berth.node.member;

import java.util.Set;

/** How many threads a node has and how they wait. */
public enum NodeProfile {
    /**
     * For small machines. Driver, archive and consensus module share one thread and the service has
     * another. Both threads block when idle.
     */
    DEV(4 << 20, 64 << 10, 1 << 20),

    /**
     * One thread per component. Threads on the message path spin and need a core each. The
     * conductors and the replayer park and share one core. With links, it has the two threads of
     * {@link #DEV}, which spin.
     */
    LOW_LATENCY(64 << 20, 256 << 10, 16 << 20);

    public final int logTermLength;
    public final int egressTermLength;
    public final int ipcTermLength;

    NodeProfile(final int logTermLength, final int egressTermLength, final int ipcTermLength) {
        this.logTermLength = logTermLength;
        this.egressTermLength = egressTermLength;
        this.ipcTermLength = ipcTermLength;
    }

    /**
     * Returns whether driver, archive and consensus module share a thread, as links need them to.
     */
    public boolean sharesThread(final boolean hasLinks) {
        return this == DEV || hasLinks;
    }

    /** Returns the threads on the message path. */
    public Set<String> pathThreads(final boolean hasLinks) {
        return sharesThread(hasLinks)
                ? Set.of(NodeThreads.CONSENSUS, NodeThreads.SERVICE)
                : Set.of(
                        NodeThreads.RECEIVER,
                        NodeThreads.SENDER,
                        NodeThreads.RECORDER,
                        NodeThreads.CONSENSUS,
                        NodeThreads.SERVICE);
    }

    /** Returns the threads that spin, each of which needs a dedicated core. */
    public Set<String> spinningThreads(final boolean hasLinks) {
        return this == DEV ? Set.of() : pathThreads(hasLinks);
    }
}
