package io.berth.cluster;

/**
 * How many sessions a node gives to callers and how many to others, and how many are open. Safe
 * from any thread.
 */
public final class SessionLimits {
    private static final int LEAST_KEPT = 4;
    private static final int LEAST_RESERVED = 16;
    private static final int SHARE_KEPT = 16;

    private final int forCallers;
    private volatile int open;
    private volatile int workers;
    private volatile int clients;
    private volatile long newest;
    private volatile boolean isTakenOver;

    /**
     * @param forCallers while so many are open, a caller gets only a {@link #reserved} session.
     */
    public SessionLimits(final int forCallers) {
        this.forCallers = forCallers;
    }

    public int forCallers() {
        return forCallers;
    }

    /** With those that are kept for workers and operators. */
    public int most() {
        return forCallers + LEAST_KEPT + forCallers / SHARE_KEPT;
    }

    /** Returns how many sessions callers and operators get however many workers there are. */
    public int reserved() {
        return Math.min(forCallers, LEAST_RESERVED + forCallers / SHARE_KEPT);
    }

    /** Returns the number of sessions that is never exceeded. The last few are for operators. */
    public int ceiling() {
        return most() + reserved() + LEAST_KEPT;
    }

    /** Returns how many open sessions have shown by their messages that they are workers. */
    public int workers() {
        return workers;
    }

    /** Returns how many open sessions have shown that they are callers or operators. */
    public int clients() {
        return clients;
    }

    /** The service calls this when the use of a session becomes known, or a session closes. */
    public void setUses(final int workerSessions, final int clientSessions) {
        workers = workerSessions;
        clients = clientSessions;
    }

    /** Returns whether the service leads, and so has opened a publication to each session. */
    public boolean isTakenOver() {
        return isTakenOver;
    }

    void setTakenOver(final boolean takenOver) {
        isTakenOver = takenOver;
    }

    /** Sessions that the log has opened and not closed. */
    public int open() {
        return open;
    }

    /** The highest id of a session that the log has opened; ids only grow. */
    public long newest() {
        return newest;
    }

    /** The service does so when the log says it. */
    public void set(final int openSessions, final long newestSession) {
        newest = newestSession;
        open = openSessions;
    }
}
