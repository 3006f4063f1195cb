package io.berth.node.aeron;

import io.aeron.Counter;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.berth.transport.ArrivalListener;
import io.berth.transport.ParkingWaiter;
import io.berth.transport.ProcessClock;
import io.berth.transport.SocketWaiter;
import io.berth.transport.WaitingIdleStrategy;
import io.berth.transport.WakingIdleStrategy;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * How the two threads of a node of profile {@code dev} wait: that of driver, archive and consensus
 * module for its sockets and for the service, and the service for entries that are committed.
 *
 * <p>An election has steps of its own time, and tells the service things that are not in the log:
 * both look often as long as there is one.
 *
 * <p>Else the node's thread waits until a heartbeat ({@link MemberPace}) or a timer is due.
 */
public final class NodeWaits implements AutoCloseable {
    private static final long SERVICE_LONGEST_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final SocketWaiter node = SocketWaiter.open();
    private final ParkingWaiter service = new ParkingWaiter();
    private final MemberPace pace;
    private final DueTimers timers = new DueTimers();
    private volatile Counter electionState;
    private volatile BooleanSupplier hasQueued = () -> true;

    // Of the node's thread.
    private Counter role;
    private Counter commitPosition;
    private long toldPosition;
    private int consensusStreamId;
    private int logStreamId;

    /**
     * @param heartbeatIntervalNs of a leader, whose heartbeats must not be late.
     */
    public NodeWaits(final long heartbeatIntervalNs) {
        pace = new MemberPace(heartbeatIntervalNs);
        node.listener(new Arrivals());
        // The log alone has its destinations set by hand.
        node.corkRules(
                channel ->
                        channel.isManualControlMode()
                                ? new LogCorkRule(() -> hasQueued.getAsBoolean())
                                : new CommitCorkRule());
    }

    /** Says, to the node's thread, whether any call waits in the cell. */
    public void hasQueued(final BooleanSupplier ofService) {
        hasQueued = ofService;
    }

    /** Of the consensus module. */
    public DueTimers timers() {
        return timers;
    }

    /** Wakes the service, although the log has nothing new for it. */
    public void interruptServiceWait() {
        service.wake();
    }

    public SocketWaiter node() {
        return node;
    }

    /** On the node's thread, before its first turn. */
    public void follow(final ConsensusModule.Context consensus) {
        commitPosition = consensus.commitPositionCounter();
        role = consensus.clusterNodeRoleCounter();
        consensusStreamId = consensus.consensusStreamId();
        logStreamId = consensus.logStreamId();
        electionState = consensus.electionStateCounter();
    }

    /** On the node's thread, after its last turn. */
    public void unfollow() {
        electionState = null;
    }

    /** Of the node's thread. */
    public IdleStrategy ofNode(final SetupRepeater setupRepeater) {
        return setupRepeater.pollingWhileIdle(
                new WaitingIdleStrategy(
                        node,
                        () ->
                                looksOften() || setupRepeater.isPending()
                                        ? WaitingIdleStrategy.SHORT_NS
                                        : untilDueNs(),
                        this::wakeService));
    }

    /** Of the service's thread. */
    public IdleStrategy ofService() {
        return new WaitingIdleStrategy(
                service,
                () -> looksOften() ? WaitingIdleStrategy.SHORT_NS : SERVICE_LONGEST_NS,
                node::wake);
    }

    /** Of whoever asks the driver for something. */
    public IdleStrategy ofDriversClient() {
        return new WakingIdleStrategy(node);
    }

    private long untilDueNs() {
        final boolean leads = role.get() == Cluster.Role.LEADER.code();
        final long longestNs = pace.longestWaitNs(System.nanoTime(), leads, commitPosition.get());
        if (!leads) {
            return longestNs;
        }
        final long untilTimerNs = timers.nextDeadline() - ProcessClock.INSTANCE.timeNs();
        // A wait of less than a millisecond is over at once.
        return Math.min(longestNs, Math.max(0, untilTimerNs) + WaitingIdleStrategy.SHORT_NS);
    }

    private boolean looksOften() {
        final Counter state = electionState;
        return state == null || state.isClosed() || state.get() != ElectionState.CLOSED.code();
    }

    private void wakeService() {
        if (looksOften()) {
            service.wake();
            return;
        }
        final long position = commitPosition.get();
        if (position != toldPosition) {
            toldPosition = position;
            service.wake();
        }
    }

    /** After the driver. */
    @Override
    public void close() {
        node.close();
    }

    private final class Arrivals implements ArrivalListener {
        @Override
        public void onData(final int streamId) {
            if (streamId == consensusStreamId || streamId == logStreamId) {
                pace.onMember(System.nanoTime());
            }
        }

        @Override
        public void onStream() {
            pace.onNewcomer(System.nanoTime());
        }
    }
}
