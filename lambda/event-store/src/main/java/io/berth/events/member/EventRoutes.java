package io.berth.events.member;

import static io.berth.events.member.LeaderRoutes.body;
import static io.berth.events.member.LeaderRoutes.found;
import static io.berth.events.member.LeaderRoutes.items;
import static io.berth.events.member.LeaderRoutes.ownTenant;

import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.QueueInfo;
import io.berth.events.Target;
import io.berth.events.sources.KafkaPlaceholder;
import io.berth.events.state.Command;
import io.berth.events.state.Event;
import io.berth.events.state.EventView;
import io.berth.events.wire.Operation;
import io.berth.node.member.MemberContext;
import io.berth.node.storage.DiskSpace;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The routes that accept, show, replay and cancel events. */
final class EventRoutes {

    private final LeaderRoutes routes;
    private final MemberContext member;

    /** What the admission of an event depends on. */
    private record Callee(Target target, boolean hasTenantId) {
        static Callee of(final NewEvent event) {
            return new Callee(event.target(), !event.tenantId().isEmpty());
        }
    }

    EventRoutes(final LeaderRoutes routes, final MemberContext member) {
        this.routes = routes;
        this.member = member;
    }

    void add() {
        routes.add(Operation.ACCEPT, this::accept);
        routes.add(Operation.ACCEPT_WITH_TENANT_IDS, this::accept);
        routes.add(Operation.FIND, this::find);
        routes.add(Operation.PAYLOAD, this::payload);
        routes.add(Operation.LIST, this::list);
        routes.add(Operation.QUEUES, this::queues);
        routes.add(Operation.REPLAY, this::replay);
        routes.add(Operation.CANCEL, this::cancel);
        routes.add(
                Operation.STATUS,
                request -> {
                    request.requireOperator();
                    return routes.look(
                            leader -> leader.view.status(member.configuration().nodeId()));
                });
    }

    private List<Outcome> accept(final ControlRequest request) throws IOException {
        final List<NewEvent> events = items(request, NewEvent[].class);
        final Map<Callee, Outcome> admissions = new HashMap<>();
        for (final NewEvent event : events) {
            admissions.computeIfAbsent(Callee.of(event), callee -> admit(request, callee));
        }

        final boolean hasSpace =
                DiskSpace.free(member.configuration().nodeDir()) >= member.neededBytes();
        return routes.changeEach(
                leader ->
                        events.stream()
                                .map(
                                        event ->
                                                accept(
                                                        leader,
                                                        event,
                                                        admissions.get(Callee.of(event)),
                                                        hasSpace))
                                .toList());
    }

    private Outcome admit(final ControlRequest request, final Callee callee) {
        final Target target = callee.target;
        try {
            request.requireCaller(target.tenant());
        } catch (final ControlException refused) {
            return Outcome.NOT_ALLOWED;
        }
        if (!routes.mayExist(target)) {
            return Outcome.NOT_FOUND;
        }
        return routes.mayTake(target, callee.hasTenantId) ? Outcome.OK : Outcome.TENANT_ID;
    }

    /**
     * A refused event stays out of the log. A repeat is confirmed even if a new event would be
     * refused.
     */
    private static CompletableFuture<Outcome> accept(
            final Leadership leader,
            final NewEvent event,
            final Outcome admission,
            final boolean hasSpace) {
        Outcome outcome = admission == Outcome.NOT_ALLOWED ? admission : leader.view.check(event);
        if (outcome == Outcome.OK) {
            outcome = hasSpace ? admission : Outcome.DISK_FULL;
        }
        return outcome == Outcome.OK
                ? leader.append(new Command.Accept(event))
                : CompletableFuture.completedFuture(outcome);
    }

    private List<EventInfo> find(final ControlRequest request) throws IOException {
        final String tenant = LeaderRoutes.name(request, "tenant");
        request.requireCaller(tenant);
        final UUID id = body(request, UUID.class);
        return routes.look(
                leader ->
                        found(leader.view.find(tenant, id)).stream()
                                .map(event -> EventView.info(event, leader.nowMs()))
                                .toList());
    }

    private List<byte[]> payload(final ControlRequest request) throws IOException {
        final String tenant = ownTenant(request);
        final UUID id = body(request, UUID.class);
        return routes.look(
                leader ->
                        found(leader.view.find(tenant, id)).stream()
                                .map(leader.view::payload)
                                .filter(Objects::nonNull)
                                .toList());
    }

    private Page<EventInfo> list(final ControlRequest request) throws IOException {
        final Target function = LeaderRoutes.function(request);
        final EventState state = body(request, EventState.class);
        final String cursor = request.parameter("cursor");
        final int limit = (int) request.number("limit");
        return routes.look(
                leader -> leader.view.list(function, state, cursor, limit, leader.nowMs()));
    }

    private Page<QueueInfo> queues(final ControlRequest request) throws IOException {
        final String tenant = ownTenant(request);
        final String cursor = request.parameter("cursor");
        return routes.look(leader -> leader.view.queues(tenant, cursor, leader.nowMs()));
    }

    private List<Outcome> replay(final ControlRequest request) throws IOException {
        final String tenant = ownTenant(request);
        final List<UUID> ids = items(request, UUID[].class);
        return routes.changeEach(
                leader -> ids.stream().map(id -> replay(leader, tenant, id)).toList());
    }

    private static CompletableFuture<Outcome> replay(
            final Leadership leader, final String tenant, final UUID id) {
        final Event event = leader.view.find(tenant, id);
        return event != null
                        && event.origin().payloadBytes() <= KafkaPlaceholder.MAX_BYTES
                        && KafkaPlaceholder.matches(leader.view.payload(event))
                ? CompletableFuture.completedFuture(Outcome.CONFLICT)
                : leader.append(new Command.Replay(tenant, id));
    }

    private List<Outcome> cancel(final ControlRequest request) throws IOException {
        final String tenant = ownTenant(request);
        return routes.change(
                items(request, UUID[].class).stream()
                        .map(id -> new Command.Cancel(tenant, id))
                        .toList());
    }
}
