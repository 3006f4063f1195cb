package io.berth.events.member;

import static io.berth.events.member.LeaderRoutes.body;
import static io.berth.events.member.LeaderRoutes.found;
import static io.berth.events.member.LeaderRoutes.ownTenant;

import io.berth.control.ControlRequest;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.sources.PollerSupervisor;
import io.berth.events.state.Command;
import io.berth.events.state.StoredFormat;
import io.berth.events.wire.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The routes for brokers and event source mappings. */
final class SourceRoutes {
    private final LeaderRoutes routes;

    SourceRoutes(final LeaderRoutes routes) {
        this.routes = routes;
    }

    void add() {
        new BrokerQueueRoutes(routes).add();
        routes.add(Operation.BROKERS, this::brokers);
        routes.add(
                Operation.PUT_BROKER,
                request -> {
                    request.requireOperator();
                    final Broker broker = body(request, Broker.class);
                    if (!broker.secrets().isEmpty()) {
                        request.requirePrivate();
                    }
                    final Broker stored = routes.logins().seal(broker);
                    return routes.change(List.of(new Command.PutBroker(stored)));
                });
        routes.add(Operation.RESEAL_BROKERS, this::reseal);
        routes.add(
                Operation.DELETE_BROKER,
                request -> {
                    request.requireOperator();
                    return routes.change(
                            List.of(new Command.DeleteBroker(LeaderRoutes.name(request, "name"))));
                });
        routes.add(
                Operation.MAPPINGS,
                request -> {
                    final String tenant = ownTenant(request);
                    return routes.look(
                            leader ->
                                    leader.view.mappings(tenant).stream()
                                            .map(leader.pollers()::describe)
                                            .toList());
                });
        routes.add(
                Operation.MAPPING,
                request -> {
                    final String tenant = ownTenant(request);
                    final UUID id = body(request, UUID.class);
                    return routes.look(
                            leader ->
                                    found(leader.view.mapping(tenant, id)).stream()
                                            .map(leader.pollers()::describe)
                                            .toList());
                });
        routes.add(
                Operation.LEVEL,
                request -> {
                    ownTenant(request);
                    return routes.look(leader -> leader.view.header().level());
                });
        routes.add(Operation.CREATE_MAPPING, this::create);
        routes.add(Operation.UPDATE_MAPPING, this::update);
        routes.add(
                Operation.DELETE_MAPPING,
                request ->
                        routes.change(
                                List.of(
                                        new Command.DeleteMapping(
                                                ownTenant(request), body(request, UUID.class)))));
    }

    private List<String> reseal(final ControlRequest request) throws IOException {
        request.requireOperator();
        final List<String> unreadable = new ArrayList<>();
        for (final Broker stored : routes.look(leader -> leader.view.brokers())) {
            if (!routes.logins().isOutdated(stored)) {
                continue;
            }
            final Broker open = routes.logins().open(stored);
            if (open.hasSealedLogin()) {
                unreadable.add(stored.name());
                continue;
            }
            final Command put = new Command.PutBroker(routes.logins().seal(open));
            routes.changeEach(
                    leader ->
                            leader.view.brokers().contains(stored)
                                    ? List.of(leader.append(put))
                                    : List.of());
        }
        return unreadable;
    }

    /** A tenant sees neither the brokers of others nor who shares its own. */
    private List<Broker> brokers(final ControlRequest request) throws IOException {
        final String tenant = ownTenant(request);
        return routes.look(leader -> leader.view.brokers()).stream()
                .filter(broker -> tenant.isEmpty() || broker.tenants().contains(tenant))
                .map(
                        broker ->
                                new Broker(
                                        broker.name(),
                                        broker.kind(),
                                        broker.address(),
                                        broker.region(),
                                        tenant.isEmpty() ? broker.tenants() : List.of(tenant),
                                        Map.of()))
                .toList();
    }

    private List<Outcome> create(final ControlRequest request) throws IOException {
        final Mapping mapping = body(request, Mapping.class);
        final Mapping.Source source = mapping.source();
        request.requireOwner(mapping.target().tenant());
        mapping.checkFilters(StoredFormat.OLDEST_SERVED_LEVEL);
        if (!routes.mayBeCalled(mapping.target())) {
            return List.of(Outcome.NOT_FOUND);
        }
        final Broker broker =
                Broker.ofMapping(routes.look(leader -> leader.view.brokers()), mapping)
                        .orElseThrow(
                                () ->
                                        new IllegalArgumentException(
                                                PollerSupervisor.noBroker(
                                                        mapping.target().tenant(),
                                                        source.address())));
        if (source.kind() == Broker.Kind.SQS
                && routes.queues().isMissing(routes.logins().open(broker), source.queue())) {
            // The message is Lambda's.
            throw new IllegalArgumentException(
                    "Error occurred while ReceiveMessage. SQS Error Code: AWS.SimpleQueueService.NonExistentQueue. SQS Error Message: The specified queue does not exist.");
        }
        return routes.change(List.of(new Command.PutMapping(mapping, true)));
    }

    private List<Outcome> update(final ControlRequest request) throws IOException {
        final Mapping mapping = body(request, Mapping.class);
        request.requireOwner(mapping.target().tenant());
        mapping.checkFilters(StoredFormat.OLDEST_SERVED_LEVEL);
        final Mapping old =
                routes.look(leader -> leader.view.mapping(mapping.target().tenant(), mapping.id()));
        // The mapping of a deleted function can still be disabled.
        final boolean isValid =
                old != null
                        && (old.target().equals(mapping.target())
                                || routes.mayBeCalled(mapping.target()));
        if (!isValid) {
            return List.of(Outcome.NOT_FOUND);
        }
        // An update that states no filters keeps the stored ones.
        final Mapping merged =
                mapping.level() < old.level() ? mapping.withFilters(old.filters()) : mapping;
        return routes.change(List.of(new Command.PutMapping(merged, false)));
    }
}
