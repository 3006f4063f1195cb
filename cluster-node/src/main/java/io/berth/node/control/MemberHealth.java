package io.berth.node.control;

import io.berth.cluster.ServiceProgress;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import io.berth.node.repair.NodeRepair;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a member of a Raft group is live and ready. A null service is one that is not
 * running.
 */
public final class MemberHealth {
    /** The most committed but unapplied log that a ready node may have: about 10,000 entries. */
    public static final long MAX_LAG_BYTES = 1 << 20;

    private static final long READY_STILL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LIVE_STILL_NS = TimeUnit.SECONDS.toNanos(60);

    private MemberHealth() {}

    /** Returns why the member should be restarted, or null. */
    public static String whyNotLive(final ServiceProgress service) {
        return service != null && service.stillNs() > LIVE_STILL_NS
                ? "the state machine is stalled"
                : null;
    }

    /** Returns why the member does not follow the Raft log closely, or null. */
    public static String whyNotReady(
            final NodeConfiguration configuration, final ServiceProgress service) {
        if (service == null) {
            final String damage = NodeRepair.reason(configuration.nodeDir());
            return damage == null
                    ? "it is starting, fetching the Raft log or stopping"
                    : damage + "; the node waits for a copy from the others";
        }
        return whyNotReady(
                NodeOperations.readStatus(configuration.aeronDir()),
                service.position(),
                service.stillNs());
    }

    public static String whyNotReady(
            final NodeStatus status, final long position, final long stillNs) {
        if (!status.isSettled()) {
            return "it is neither leader nor follower (election state "
                    + status.electionState()
                    + ")";
        }
        if (position < 0 || stillNs > READY_STILL_NS) {
            return "its state machine is not applying the Raft log";
        }
        final long lag = status.commitPosition() - position;
        return lag > MAX_LAG_BYTES ? "it lags by " + lag + " bytes of the Raft log" : null;
    }
}
