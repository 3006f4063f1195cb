package io.berth.events.member;

import io.berth.concurrent.TenantPool;
import io.berth.control.ControlRequest;
import io.berth.errors.Failure;
import io.berth.events.Broker;
import io.berth.events.BrokerQueue;
import io.berth.events.BrokerQueueState;
import io.berth.events.BrokerReply;
import io.berth.events.sources.PollerSupervisor;
import io.berth.events.sources.QueueKeeper;
import io.berth.events.wire.Operation;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The routes for the queues of applications. The leader makes the requests to the broker, whose
 * login never leaves the store. Nothing enters the Raft log.
 */
final class BrokerQueueRoutes {
    /** A client waits four seconds for a member. */
    private static final long WAIT_MS = 3_000;

    private final LeaderRoutes routes;
    private final TenantPool threads = new TenantPool("berth-events-queue-changes", 8, 32);

    private interface Work {
        Optional<BrokerQueueState> run(QueueKeeper keeper, String application, BrokerQueue queue);
    }

    BrokerQueueRoutes(final LeaderRoutes routes) {
        this.routes = routes;
    }

    void add() {
        routes.add(
                Operation.BROKER_QUEUE,
                request -> serve(request, (keeper, application, queue) -> keeper.find(queue)));
        routes.add(Operation.PUT_BROKER_QUEUE, request -> serve(named(request), QueueKeeper::put));
        routes.add(
                Operation.DELETE_BROKER_QUEUE,
                request -> serve(named(request), QueueKeeper::delete));
    }

    /** The other values stand for the owners of queues that the tenant may not change. */
    private static ControlRequest named(final ControlRequest request) {
        final String application = request.parameter("application");
        if (application.isEmpty() || application.equals(BrokerQueueState.OTHER_TENANT)) {
            throw new IllegalArgumentException("a queue needs the name of its application");
        }
        return request;
    }

    private BrokerReply serve(final ControlRequest request, final Work work) throws IOException {
        final String tenant = LeaderRoutes.ownTenant(request);
        final String application = LeaderRoutes.name(request, "application");
        final BrokerQueue queue = LeaderRoutes.body(request, BrokerQueue.class);
        final Broker broker =
                Broker.ofQueue(routes.look(leader -> leader.view.brokers()), tenant, queue.id())
                        .map(routes.logins()::open)
                        .orElseThrow(
                                () ->
                                        new IllegalArgumentException(
                                                PollerSupervisor.noBroker(tenant, queue.arn())));
        try {
            // A request that is still waiting when its time is up is never sent.
            return CompletableFuture.supplyAsync(
                            () ->
                                    QueueKeeper.run(
                                            broker,
                                            tenant,
                                            keeper -> work.run(keeper, application, queue)),
                            threads.of(tenant))
                    .completeOnTimeout(QueueKeeper.late(broker), WAIT_MS, TimeUnit.MILLISECONDS)
                    .join();
        } catch (final Failure tooMany) {
            return QueueKeeper.late(broker);
        }
    }
}
