package io.berth.cluster;

import io.berth.config.ProcessLog;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs the leader once a term has lasted 200 ms, so that replay is quiet. Single-threaded. */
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

    /** Records a new term and the cluster time at which it started. */
    void onTerm(final long newTerm, final int newLeader, final long timestampNs) {
        term = newTerm;
        leader = newLeader;
        sinceNs = timestampNs;
        isSaid = false;
        isTimed = false;
    }

    /** Logs the loss only if the leadership was logged: roles also change during replay. */
    void onLeadershipLost() {
        if (isSaidToLead) {
            isSaidToLead = false;
            log.accept("is no longer the leader");
        }
    }

    /** Logs the leader if due. {@code nowNs} is monotonic, and {@code self} is this node's id. */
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
