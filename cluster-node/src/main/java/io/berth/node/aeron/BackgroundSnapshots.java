package io.berth.node.aeron;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.Cluster;
import io.berth.cluster.SnapshotCopy;
import io.berth.cluster.SnapshotExchange;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.SnapshotToggle;
import io.berth.transport.AeronMember;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Takes snapshots while the cluster keeps deciding. On request the leader appends an entry, at
 * which each node's service copies its state. Another thread records the copy. Only then is the
 * snapshot added to the node's list of recordings, so an incomplete one is never used. Runs on the
 * consensus module's thread, which owns that list.
 */
public final class BackgroundSnapshots implements AutoCloseable {
    private static final long END_LIMIT_MS = 2_000;
    private static final int SERVICE_ID = 0;

    private final SnapshotExchange exchange;
    private final Runnable wakeNode;
    private final Queue<Recorded> recorded = new ConcurrentLinkedQueue<>();
    private volatile ConsensusModule module;
    private volatile Thread recorder;
    private volatile boolean isClosed;
    private Counter toggle;

    /** The service's count of snapshot entries before the one that this leader has appended. */
    private long awaitedAfter = Aeron.NULL_VALUE;

    private record Recorded(
            RecordingLog.Entry term,
            long position,
            long timestamp,
            long ofService,
            long ofModule) {}

    public BackgroundSnapshots(
            final SnapshotExchange exchange, final DueTimers timers, final Runnable wakeNode) {
        this.exchange = exchange;
        this.wakeNode = wakeNode;
        timers.beforePoll(this::appendIfRequested);
    }

    public void install(final ConsensusModule consensusModule) {
        module = consensusModule;
    }

    private void appendIfRequested(final BooleanSupplier appender) {
        if (toggle != null && toggle.get() == SnapshotToggle.REQUESTED) {
            final long entries = exchange.entries();
            if (appender.getAsBoolean()) {
                awaitedAfter = entries;
                toggle.setRelease(SnapshotToggle.BUSY);
            }
        }
    }

    public void afterCycle() {
        if (module == null || isClosed) {
            return;
        }
        final ConsensusModule.Context consensus = module.context();
        if (toggle == null) {
            toggle = consensus.aeron().addCounter(SnapshotToggle.TYPE_ID, SnapshotToggle.LABEL);
        }
        // During an election the list of terms may be incomplete.
        final boolean isSettled =
                consensus.electionStateCounter().getPlain() == ElectionState.CLOSED.code();
        final boolean leads =
                isSettled
                        && consensus.clusterNodeRoleCounter().getPlain()
                                == Cluster.Role.LEADER.code();
        if (!leads || exchange.entries() != awaitedAfter) {
            awaitedAfter = Aeron.NULL_VALUE;
        }
        final Recorded complete = isSettled ? recorded.poll() : null;
        if (complete != null) {
            list(consensus.recordingLog(), complete);
        }
        final SnapshotCopy copy = isSettled ? exchange.take() : null;
        if (copy != null) {
            startRecorder(consensus, copy);
        }
        show(leads);
        if (complete != null) {
            consensus
                    .totalSnapshotDurationTracker()
                    .onSnapshotEnd(consensus.clusterClock().timeNanos());
            consensus.snapshotCounter().incrementRelease();
        }
    }

    private void show(final boolean leads) {
        final boolean isBusy =
                awaitedAfter != Aeron.NULL_VALUE || !exchange.isFree() || !recorded.isEmpty();
        final long state =
                isBusy
                        ? SnapshotToggle.BUSY
                        : leads ? SnapshotToggle.READY : SnapshotToggle.INACTIVE;
        final long shown = toggle.get();
        if (shown != state && !(leads && shown == SnapshotToggle.REQUESTED)) {
            toggle.compareAndSet(shown, state);
        }
    }

    private void startRecorder(final ConsensusModule.Context consensus, final SnapshotCopy copy) {
        consensus
                .totalSnapshotDurationTracker()
                .onSnapshotBegin(consensus.clusterClock().timeNanos());
        final RecordingLog.Entry term = termOf(consensus.recordingLog(), copy.position());
        final long nextSessionId =
                (long)
                        AeronMember.NEXT_SESSION_ID.read(
                                AeronMember.SESSION_MANAGER.read(
                                        AeronMember.CONDUCTOR.read(module)));
        final Thread thread =
                BackgroundThread.daemon(
                        "berth-snapshot", () -> record(consensus, copy, term, nextSessionId));
        recorder = thread;
        thread.start();
    }

    /** Returns the term of the entry that ends at this position. */
    private static RecordingLog.Entry termOf(final RecordingLog list, final long position) {
        final List<RecordingLog.Entry> entries = list.entries();
        int index = entries.size() - 1;
        while (entries.get(index).type != RecordingLog.ENTRY_TYPE_TERM
                || entries.get(index).termBaseLogPosition >= position) {
            index--;
        }
        return entries.get(index);
    }

    private void record(
            final ConsensusModule.Context consensus,
            final SnapshotCopy copy,
            final RecordingLog.Entry term,
            final long nextSessionId) {
        try (SnapshotRecorder archive =
                new SnapshotRecorder(
                        consensus, copy, term.leadershipTermId, new Pace(), () -> isClosed)) {
            recorded.add(
                    new Recorded(
                            term,
                            copy.position(),
                            copy.timestamp(),
                            archive.recordService(),
                            archive.recordConsensusModule(nextSessionId)));
        } catch (final RuntimeException failure) {
            if (!isClosed) {
                consensus
                        .countedErrorHandler()
                        .onError(new ClusterException("failed to take snapshot", failure));
            }
        } finally {
            exchange.release();
            wakeNode.run();
        }
    }

    /** The list is synced by another thread, and before any purge. */
    private static void list(final RecordingLog list, final Recorded snapshot) {
        final RecordingLog.Entry term = snapshot.term;
        list.appendSnapshot(
                snapshot.ofService,
                term.leadershipTermId,
                term.termBaseLogPosition,
                snapshot.position,
                snapshot.timestamp,
                SERVICE_ID);
        list.appendSnapshot(
                snapshot.ofModule,
                term.leadershipTermId,
                term.termBaseLogPosition,
                snapshot.position,
                snapshot.timestamp,
                ConsensusModule.Configuration.SERVICE_ID);
    }

    /** Drops the snapshot that is under way, and takes no other. Thread-safe. */
    public void abandon() {
        isClosed = true;
    }

    /** Call this before the media driver closes. */
    @Override
    public void close() {
        abandon();
        if (recorder != null) {
            BackgroundThread.join(recorder, END_LIMIT_MS);
        }
    }

    /** Sleeps four times as long as it has worked, which leaves a shared CPU to the decisions. */
    private final class Pace implements IdleStrategy {
        private static final int REST_PER_WORK = 4;
        private static final long SHORTEST_NS = 500_000;
        private static final long LONGEST_NS = 8_000_000;

        private long awakeSinceNs = System.nanoTime();

        @Override
        public void idle(final int workCount) {
            if (workCount == 0) {
                idle();
            }
        }

        @Override
        public void idle() {

            wakeNode.run();
            final long restNs = REST_PER_WORK * (System.nanoTime() - awakeSinceNs);
            LockSupport.parkNanos(Math.max(SHORTEST_NS, Math.min(restNs, LONGEST_NS)));
            awakeSinceNs = System.nanoTime();
        }

        @Override
        public void reset() {}
    }
}
