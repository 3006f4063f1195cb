package io.berth.node.group;

import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.node.aeron.StepDown;
import io.berth.node.control.ControlClient;
import io.berth.node.control.ControlServer;
import io.berth.node.member.NodeOperations;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The routes with which an operator moves the leadership: to all members first, then to the leader.
 */
final class SuccessionRoutes {
    /** How long a snapshot may delay a step-down. The members' preference lasts longer. */
    private static final long SNAPSHOT_S = 10;

    private final GroupContext ctx;

    SuccessionRoutes(final GroupContext ctx) {
        this.ctx = ctx;
    }

    void addTo(final ControlServer control) {
        control.route(ControlClient.PREFER, this::prefer);
        control.route(ControlClient.STEP_DOWN, this::stepDown);
    }

    private void prefer(final ControlRequest request) throws IOException {
        request.requireOperator();
        if (request.number("to") == ControlClient.NO_SUCCESSOR) {
            ctx.candidacy().withdrawPreference();
        } else {
            ctx.candidacy().prefer(successor(request) == ctx.configuration().nodeId());
        }
        request.answer(new Fields().with("accepted", 1));
    }

    private void stepDown(final ControlRequest request) throws IOException {
        final int successor = successor(request);
        // The term makes a repeated request harmless.
        if (NodeOperations.readStatus(ctx.configuration().aeronDir()).leadershipTermId()
                != request.number("term")) {
            throw new IOException("another election has taken place meanwhile");
        }
        ctx.log()
                .accept(
                        request.remoteHost()
                                + " asks for a step-down in favour of node "
                                + successor);
        final CompletableFuture<StepDown.Result> asked = ctx.stepDown().request(successor);
        if (asked.copy().completeOnTimeout(null, SNAPSHOT_S, TimeUnit.SECONDS).join() == null
                && asked.cancel(false)) {
            throw new IOException("it is taking a snapshot: try again later");
        }
        final String obstacle =
                switch (asked.join()) {
                    case STEPPED_DOWN -> "";
                    case NOT_LEADER -> "it is not the leader";
                    case UNDER_WAY -> "it is stepping down already";
                    case SUCCESSOR_BEHIND ->
                            "node " + successor + " has not caught up with the Raft log in time";
                };
        if (!obstacle.isEmpty()) {
            throw new IOException(obstacle);
        }
        request.answer(new Fields().with("accepted", 1));
    }

    private int successor(final ControlRequest request) throws IOException {
        request.requireOperator();
        final long id = request.number("to");
        if (ctx.configuration().memberIds().stream().noneMatch(member -> member == id)) {
            throw new IOException("the cluster has no node " + id);
        }
        return (int) id;
    }
}
