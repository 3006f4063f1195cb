package io.berth.cluster;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A node's session limits and its counts of open sessions. Thread-safe. */
public final class SessionLimits {
    private static final int LEAST_KEPT = 4;
    private static final int LEAST_RESERVED = 16;
    private static final int SHARE_KEPT = 16;

    private final int forCallers;
    private final Map<Long, ResponseTarget> targets = new ConcurrentHashMap<>();
    private volatile int open;
    private volatile int workers;
    private volatile int clients;
    private volatile long newest;
    private volatile boolean isTakenOver;

    /** Once {@code forCallers} sessions are open, callers get only {@link #reserved} sessions. */
    public SessionLimits(final int forCallers) {
        this.forCallers = forCallers;
    }

    /** Returns where each open session receives its responses, by its ID. */
    public Map<Long, ResponseTarget> targets() {
        return targets;
    }

    public int forCallers() {
        return forCallers;
    }

    /** Returns the callers' limit plus the sessions set aside for workers and operators. */
    public int most() {
        return forCallers + LEAST_KEPT + forCallers / SHARE_KEPT;
    }

    /** Returns the sessions guaranteed to callers and operators, however many workers connect. */
    public int reserved() {
        return Math.min(forCallers, LEAST_RESERVED + forCallers / SHARE_KEPT);
    }

    /** Returns the hard limit on sessions. The last few are reserved for operators. */
    public int ceiling() {
        return most() + reserved() + LEAST_KEPT;
    }

    /** Returns how many open sessions have sent worker messages. */
    public int workers() {
        return workers;
    }

    /** Returns how many open sessions have sent caller or operator messages. */
    public int clients() {
        return clients;
    }

    public void setUses(final int workerSessions, final int clientSessions) {
        workers = workerSessions;
        clients = clientSessions;
    }

    /** Returns whether the service is the leader and has opened a publication to each session. */
    public boolean isTakenOver() {
        return isTakenOver;
    }

    void setTakenOver(final boolean takenOver) {
        isTakenOver = takenOver;
    }

    /** Returns the number of sessions that are open according to the Raft log. */
    public int open() {
        return open;
    }

    /** Returns the highest session id opened so far. Session ids only increase. */
    public long newest() {
        return newest;
    }

    public void set(final int openSessions, final long newestSession) {
        newest = newestSession;
        open = openSessions;
    }
}
