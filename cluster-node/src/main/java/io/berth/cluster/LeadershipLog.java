package io.berth.cluster;

import io.berth.config.ProcessLog;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Says who leads, once that stands: a log that is replayed runs through many terms in a moment. One
 * thread.
 */
final class LeadershipLog {
    private static final long SETTLED_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Consumer<String> log;
    private long term = -1;
    private int leader;
    private long sinceNs;
    private boolean isSaid = true;
    private boolean isTimed;
    private long dueNs;
    private boolean isSaidToLead;

    LeadershipLog(final Consumer<String> log) {
        this.log = log;
    }

    /**
     * @param timestampNs cluster time at which the term began.
     */
    void onTerm(final long newTerm, final int newLeader, final long timestampNs) {
        term = newTerm;
        leader = newLeader;
        sinceNs = timestampNs;
        isSaid = false;
        isTimed = false;
    }

    /** A leader that replays its own log is a follower in between. */
    void onLeadershipLost() {
        if (isSaidToLead) {
            isSaidToLead = false;
            log.accept("is no longer the leader");
        }
    }

    /**
     * @param nowNs of a clock that only runs forward.
     * @param self number of this node.
     */
    void poll(final long nowNs, final int self) {
        if (isSaid) {
            return;
        }
        if (!isTimed) {
            isTimed = true;
            dueNs = nowNs + SETTLED_NS;
        } else if (nowNs - dueNs >= 0) {
            isSaid = true;
            isSaidToLead = leader == self;
            final Instant since = Instant.ofEpochSecond(0, sinceNs);
            log.accept(
                    (isSaidToLead ? "leads" : "follows node " + leader)
                            + " in term "
                            + term
                            + ", which began at "
                            + ProcessLog.time(since));
        }
    }
}
