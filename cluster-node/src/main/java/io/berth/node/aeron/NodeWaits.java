package io.berth.node.aeron;

import io.aeron.CommonContext;
import io.aeron.Counter;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterClock;
import io.berth.transport.ActiveStreams;
import io.berth.transport.ArrivalListener;
import io.berth.transport.ParkingWaiter;
import io.berth.transport.SocketWaiter;
import io.berth.transport.WaitingIdleStrategy;
import io.berth.transport.WakingIdleStrategy;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * The idle strategies for a node with two threads, unless they spin. The node's thread blocks on
 * its sockets until a heartbeat ({@link MemberPace}) or timer is due, and the service's thread
 * blocks until entries are committed. Both poll frequently during elections, which have timed steps
 * and send the service messages outside the log.
 */
public final class NodeWaits implements AutoCloseable {
    private static final long SERVICE_LONGEST_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final SocketWaiter node = SocketWaiter.open();
    private final ParkingWaiter service = new ParkingWaiter();
    private final MemberPace pace;
    private final boolean syncsLog;
    private final boolean spins;
    private final EntryArrival arrival = new EntryArrival();
    private final DueTimers timers = new DueTimers();
    private final ActiveStreams streams =
            new ActiveStreams(
                    AeronCluster.Configuration.ingressStreamId(),
                    // Only the channels of sessions name an interface.
                    channel -> channel.contains(CommonContext.INTERFACE_PARAM_NAME + '='));
    private volatile Counter electionState;
    private volatile BooleanSupplier hasQueued = () -> true;
    private volatile LongSupplier serviceDueNs = () -> SERVICE_LONGEST_NS;

    // Owned by the node's thread.
    private ClusterClock clock;
    private Counter role;
    private Counter commitPosition;
    private long toldPosition;
    private int consensusStreamId;
    private int logStreamId;

    /** {@code syncsLog} says whether the archive syncs each write. */
    public NodeWaits(
            final long heartbeatIntervalNs,
            final boolean syncsLog,
            final int members,
            final boolean spins) {
        this.syncsLog = syncsLog;
        this.spins = spins;
        pace = new MemberPace(heartbeatIntervalNs, members == 1);
        node.listener(new Arrivals());
        if (!spins) {
            // Only the log channel uses manual control mode.
            node.corkRules(
                    channel ->
                            channel.isManualControlMode()
                                    ? new LogCorkRule(() -> hasQueued.getAsBoolean())
                                    : new CommitCorkRule());
        }
    }

    /** Sets how the node's thread finds out whether any call is queued. */
    public void hasQueued(final BooleanSupplier ofService) {
        hasQueued = ofService;
    }

    /** Sets how the service's thread finds out how long it may sleep. */
    public void serviceDue(final LongSupplier untilDueNs) {
        serviceDueNs = untilDueNs;
    }

    /** Returns the timer service for the consensus module. */
    public DueTimers timers() {
        return timers;
    }

    /** Wakes the service's thread even if there is no new log entry. */
    public void interruptServiceWait() {
        service.wake();
    }

    /**
     * Returns what tells the node's thread when to record, or null unless the archive syncs each
     * write.
     */
    public EntryArrival arrival() {
        return syncsLog ? arrival : null;
    }

    /** Returns what decides which streams the node's thread visits. */
    public ActiveStreams streams() {
        return streams;
    }

    public SocketWaiter node() {
        return node;
    }

    /** Attaches the consensus module's counters. Call this before the first duty cycle. */
    public void follow(final ConsensusModule.Context consensus) {
        clock = consensus.clusterClock();
        commitPosition = consensus.commitPositionCounter();
        role = consensus.clusterNodeRoleCounter();
        consensusStreamId = consensus.consensusStreamId();
        logStreamId = consensus.logStreamId();
        electionState = consensus.electionStateCounter();
    }

    /** Detaches the counters. Call this on the node's thread after the last duty cycle. */
    public void unfollow() {
        electionState = null;
    }

    /** Returns an idle strategy for the node's thread. */
    public IdleStrategy ofNode(final SetupRepeater setupRepeater) {
        if (spins) {
            return setupRepeater.pollingWhileIdle(new Spinning());
        }
        return setupRepeater.pollingWhileIdle(
                new WaitingIdleStrategy(
                        node,
                        () ->
                                isElecting() || setupRepeater.isPending() || arrival.isPartial()
                                        ? WaitingIdleStrategy.SHORT_NS
                                        : untilDueNs(),
                        this::wakeService));
    }

    /** Returns an idle strategy for the service's thread. */
    public IdleStrategy ofService() {
        if (spins) {
            return new BusySpinIdleStrategy();
        }
        return new WaitingIdleStrategy(
                        service,
                        () ->
                                isElecting()
                                        ? WaitingIdleStrategy.SHORT_NS
                                        : Math.min(SERVICE_LONGEST_NS, serviceDueNs.getAsLong()),
                        node::wake)
                .lookingTwice();
    }

    /** Returns an idle strategy that wakes the driver, for clients that wait for it. */
    public IdleStrategy ofDriversClient() {
        return new WakingIdleStrategy(node);
    }

    private long untilDueNs() {
        final boolean leads = role.get() == Cluster.Role.LEADER.code();
        final long longestNs = pace.longestWaitNs(System.nanoTime(), leads, commitPosition.get());
        if (!leads || timers.nextDeadline() == Long.MAX_VALUE) {
            return longestNs;
        }
        final long untilTimerNs = clock.convertToNanos(timers.nextDeadline()) - clock.timeNanos();
        // Pad the wait, because one under a millisecond returns immediately.
        return Math.min(longestNs, Math.max(0, untilTimerNs) + WaitingIdleStrategy.SHORT_NS);
    }

    /** Returns whether an election is in progress, or the node has not started yet. Thread-safe. */
    public boolean isElecting() {
        final Counter state = electionState;
        return state == null || state.isClosed() || state.get() != ElectionState.CLOSED.code();
    }

    private void wakeService() {
        if (isElecting()) {
            service.wake();
            return;
        }
        final long position = commitPosition.get();
        if (position != toldPosition) {
            toldPosition = position;
            service.wake();
        }
    }

    /** Must be called after the driver has closed. */
    @Override
    public void close() {
        node.close();
    }

    /** Never blocks. The driver and its links find their readable sockets themselves. */
    private final class Spinning implements IdleStrategy {
        @Override
        public void idle(final int workCount) {
            node.worked();
            if (workCount == 0) {
                Thread.onSpinWait();
            }
        }

        @Override
        public void idle() {
            idle(0);
        }

        @Override
        public void reset() {}
    }

    private final class Arrivals implements ArrivalListener {
        @Override
        public void onData(final int streamId, final boolean endsMessage) {
            if (streamId == consensusStreamId || streamId == logStreamId) {
                final long nowNs = System.nanoTime();
                pace.onMember(nowNs);
                if (syncsLog && streamId == logStreamId) {
                    arrival.onDatagram(endsMessage, nowNs);
                }
            }
        }

        @Override
        public void onFrame(final DirectBuffer frame, final int length) {
            streams.onFrame(frame, length);
        }

        @Override
        public void onStream() {
            pace.onNewcomer(System.nanoTime());
        }
    }
}
