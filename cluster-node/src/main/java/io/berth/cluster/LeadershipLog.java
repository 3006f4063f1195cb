package io.berth.cluster;

import io.aeron.AeronCounters;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterCounters;
import io.berth.config.ProcessLog;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.agrona.concurrent.status.CountersReader;

/**
 * Logs the leader once a term has lasted 200 ms, unless the term is only being replayed.
 * Single-threaded.
 */
final class LeadershipLog {
    private static final long SETTLED_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Consumer<String> log;
    private final LongPredicate isCurrent;
    private long term = -1;
    private int leader;
    private long sinceNs;
    private boolean isSaid = true;
    private boolean isTimed;
    private long dueNs;
    private boolean isSaidToLead;

    LeadershipLog(final Consumer<String> log, final LongPredicate isCurrent) {
        this.log = log;
        this.isCurrent = isCurrent;
    }

    /** Returns whether the consensus module has completed the election of this term. */
    static boolean isCurrent(final Cluster cluster, final long term) {
        return counter(cluster, AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID)
                        == ElectionState.CLOSED.code()
                && counter(cluster, AeronCounters.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID) == term;
    }

    private static long counter(final Cluster cluster, final int typeId) {
        final CountersReader counters = cluster.aeron().countersReader();
        final int id = ClusterCounters.find(counters, typeId, cluster.context().clusterId());
        return id < 0 ? -1 : counters.getCounterValue(id);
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
            if (!isCurrent.test(term)) {
                dueNs = nowNs + SETTLED_NS;
                return;
            }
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
