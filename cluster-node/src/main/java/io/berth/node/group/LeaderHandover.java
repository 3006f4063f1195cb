package io.berth.node.group;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.control.ControlRoute;
import io.berth.control.Fields;
import io.berth.node.aeron.StepDown;
import io.berth.node.member.NodeOperations;
import io.berth.node.storage.DiskSpace;
import java.io.IOException;
import java.util.List;

/**
 * A background thread that moves the leadership away from a member whose disk is too low to accept
 * work. It asks the other members only while it is such a leader.
 */
final class LeaderHandover implements AutoCloseable {
    static final String PATH = "/can-lead";

    private static final String CAN_LEAD = "canLead";
    private static final long INTERVAL_MS = 1_000;
    private static final int RESPONSE_MS = 1_000;

    private final GroupContext ctx;
    private final List<ControlChannel> others;
    private final BackgroundThread thread;

    private LeaderHandover(final GroupContext ctx) {
        this.ctx = ctx;
        others = ctx.configuration().otherNodes(() -> null);
        thread =
                new BackgroundThread(
                        "berth-handover-" + ctx.configuration().nodeId(), INTERVAL_MS, this::run);
    }

    static LeaderHandover startFor(final GroupContext ctx) {
        final LeaderHandover handover = new LeaderHandover(ctx);
        handover.thread.start();
        return handover;
    }

    /** Returns the route that tells a leader whether this member could take over. */
    static ControlRoute route(final GroupContext ctx, final GroupMember member) {
        return request -> {
            final boolean canLead =
                    HandoverPolicy.hasMargin(freeBytes(ctx), ctx.neededBytes())
                            && ctx.integrity().damage() == null
                            && member.whyNotReady() == null;
            if (canLead) {
                // The election may begin before this member's next check of its disk.
                ctx.candidacy().reluctant(false);
            }
            request.answer(new Fields().with(CAN_LEAD, canLead ? 1 : 0));
        };
    }

    private static long freeBytes(final GroupContext ctx) {
        return DiskSpace.free(ctx.configuration().nodeDir());
    }

    private void run() {
        final HandoverPolicy policy =
                new HandoverPolicy(
                        () -> others.stream().anyMatch(LeaderHandover::canLead), ctx.log());
        try (NodeOperations operations = NodeOperations.open(ctx.configuration().aeronDir())) {
            do {
                final long free = freeBytes(ctx);
                final long needed = ctx.neededBytes();
                ctx.candidacy().reluctant(free < needed);
                if (policy.stepsDown(
                        System.nanoTime(), operations.status().isLeader(), free, needed)) {
                    ctx.stepDown().request(StepDown.ANY_MEMBER);
                }
            } while (!thread.pause(INTERVAL_MS));
        }
    }

    private static boolean canLead(final ControlChannel other) {
        try {
            return other.ask(PATH, null, RESPONSE_MS).number(CAN_LEAD) == 1;
        } catch (final IOException unknown) {
            // The member is down or starting.
            return false;
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
