package io.berth.proof.failover;

import io.aeron.cluster.ElectionState;
import io.berth.concurrent.BackgroundThread;
import io.berth.ops.local.LocalCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.LongLongConsumer;

/**
 * Times elections by polling all nodes' counters on its own thread, every 2 ms after a fault and
 * otherwise every 20 ms. Thread safe.
 */
public final class ElectionTimer implements Runnable, AutoCloseable {
    private static final long OFTEN_MS = 2;
    private static final long SELDOM_MS = 20;
    private static final long JOIN_MS = 5_000;

    private final List<NodeProbe> probes;
    private final BackgroundThread thread =
            new BackgroundThread("berth-election-timer", JOIN_MS, this::run);

    // Owned by the thread.
    private final long[] snapshots;

    /** When each node was last seen not to take a snapshot. */
    private final long[] activeNs;

    private long commitPosition;
    private long committedNs;
    private LongLongConsumer onElection = (fromNs, toNs) -> {};
    private LongLongConsumer onSnapshot = (fromNs, toNs) -> {};

    // Guarded by this.
    private long highestTerm = -1;
    private long terms;
    private long strikeNs;
    private long strikeTerm;
    private long begunNs;
    private long candidateNs;
    private long wonNs;
    private ElectionPhases elected;

    public ElectionTimer(final LocalCluster cluster) {
        probes = cluster.nodes().stream().map(NodeProbe::new).toList();
        snapshots = new long[probes.size()];
        activeNs = new long[probes.size()];
    }

    /** Reports the beginning and the end of each of these pauses. Call it before {@link #start}. */
    public ElectionTimer reportTo(
            final LongLongConsumer elections, final LongLongConsumer snapshots) {
        onElection = elections;
        onSnapshot = snapshots;
        return this;
    }

    public ElectionTimer start() {
        thread.start();
        return this;
    }

    /** Returns the number of terms in which a leader was seen, not counting the first. */
    public synchronized long terms() {
        return terms;
    }

    /** Starts timing the election that follows a fault injected at {@code atNs}. */
    synchronized void strike(final long atNs) {
        strikeNs = atNs;
        strikeTerm = highestTerm;
        begunNs = 0;
        candidateNs = 0;
        wonNs = 0;
        elected = null;
    }

    /** Returns the phases of the election after the fault, or null until there is a new leader. */
    synchronized ElectionPhases elected() {
        return elected;
    }

    /** Returns the {@link System#nanoTime()} when the new leader was first seen, or the maximum. */
    synchronized long electedNs() {
        return elected == null
                ? Long.MAX_VALUE
                : strikeNs + TimeUnit.MILLISECONDS.toNanos(elected.electionMs());
    }

    @Override
    public void run() {
        while (!thread.isStopped()) {
            look();
            thread.pause(isStrikeUnderWay() ? OFTEN_MS : SELDOM_MS);
        }
        probes.forEach(NodeProbe::close);
    }

    private synchronized boolean isStrikeUnderWay() {
        return strikeNs != 0 && elected == null;
    }

    private void look() {
        for (int node = 0; node < probes.size(); node++) {
            final NodeProbe probe = probes.get(node);
            probe.look();
            final long nowNs = System.nanoTime();
            see(node, probe, nowNs);
            seeProgress(node, probe, nowNs);
        }
    }

    private void seeProgress(final int node, final NodeProbe probe, final long nowNs) {
        if (probe.isLeader() && probe.commitPosition() > commitPosition) {
            commitPosition = probe.commitPosition();
            committedNs = nowNs;
        }
        if (probe.snapshots() > Math.max(0, snapshots[node]) && activeNs[node] != 0) {
            onSnapshot.accept(activeNs[node], nowNs);
        }
        snapshots[node] = probe.snapshots();
        activeNs[node] = probe.isTakingSnapshot() ? activeNs[node] : nowNs;
    }

    private synchronized void see(final int node, final NodeProbe probe, final long nowNs) {
        if (isStrikeUnderWay()) {
            final long state = probe.electionState();
            if (begunNs == 0 && isElection(state)) {
                begunNs = nowNs;
            }
            if (candidateNs == 0 && state == ElectionState.CANDIDATE_BALLOT.code()) {
                candidateNs = nowNs;
            }
            if (wonNs == 0 && isWon(state)) {
                wonNs = nowNs;
            }
        }
        if (probe.isLeader() && probe.term() > highestTerm) {
            if (highestTerm >= 0) {
                terms++;
                onElection.accept(committedNs, nowNs);
            }
            highestTerm = probe.term();
            if (isStrikeUnderWay() && highestTerm > strikeTerm) {
                elected =
                        ElectionPhases.of(
                                strikeNs, begunNs, candidateNs, wonNs, nowNs, node, highestTerm);
            }
        }
    }

    private static boolean isElection(final long state) {
        return state >= 0 && state != ElectionState.CLOSED.code();
    }

    private static boolean isWon(final long state) {
        return state == ElectionState.LEADER_LOG_REPLICATION.code()
                || state == ElectionState.LEADER_REPLAY.code()
                || state == ElectionState.LEADER_INIT.code()
                || state == ElectionState.LEADER_READY.code();
    }

    @Override
    public void close() {
        thread.close();
    }
}
