package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.PoolStatus;
import io.berth.placement.view.ServerStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Lists servers without writing to the Raft log. An owner sees those of its tenant, but only an
 * operator sees their addresses. As with {@link FunctionsRoute}, any node responds that has applied
 * the requested number of entries.
 */
public final class ServersRoute implements ControlRoute {
    public static final String PATH = "/servers";

    private static final int LIMIT_MS = 5_000;

    private final PacedLooks service;

    /** The servers and their pools, and whether the key that has asked is an operator's. */
    public record Answer(boolean operator, List<ServerStatus> servers, List<PoolStatus> pools) {
        public Answer {
            // A node of release 0.5 knows no pools.
            pools = pools == null ? List.of() : pools;
        }

        /**
         * Copies the answer out of the state. An empty name stands for all tenants or all
         * functions.
         */
        public static Answer of(
                final CallJournal journal,
                final String tenant,
                final String function,
                final boolean isOperator) {
            return new Answer(
                    isOperator,
                    journal.servers().list(tenant, function, isOperator),
                    journal.pools().list(tenant, function, isOperator));
        }
    }

    public ServersRoute(final ServiceWindow service) {
        this.service = new PacedLooks(service);
    }

    /** Asks the nodes. An empty name stands for all tenants or all functions. */
    public static Answer ask(
            final AnyNode nodes, final String tenant, final String function, final long entries)
            throws IOException {
        final String request =
                ControlChannel.request(
                        PATH,
                        "tenant",
                        tenant,
                        "function",
                        function,
                        "entries",
                        Long.toString(entries));
        return ControlJson.read(nodes.ask(request, null, LIMIT_MS), Answer.class);
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        if (tenant.isEmpty()) {
            request.requireOperator();
        } else {
            request.requireOwner(tenant);
        }
        final boolean isOperator = request.grant() == null || request.grant().mayDoEverything();
        final String function = request.parameter("function");
        final long entries = request.number("entries");
        final Optional<Answer> servers =
                service.look(
                        journal ->
                                Optional.of(journal)
                                        .filter(any -> journal.directory().entries() >= entries)
                                        .map(
                                                any ->
                                                        Answer.of(
                                                                journal,
                                                                tenant,
                                                                function,
                                                                isOperator)));
        if (servers.isEmpty()) {
            throw new ControlException(ControlException.BUSY, "this node is behind the leader");
        }
        request.answerJson(servers.get());
    }
}
