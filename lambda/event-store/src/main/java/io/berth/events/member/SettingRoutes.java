package io.berth.events.member;

import static io.berth.events.member.LeaderRoutes.body;
import static io.berth.events.member.LeaderRoutes.found;
import static io.berth.events.member.LeaderRoutes.name;
import static io.berth.events.member.LeaderRoutes.ownTenant;

import io.berth.catalog.TenantIsolationMode;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.events.Broker;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.QueueArn;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.dispatch.DeadLetterSync;
import io.berth.events.dispatch.Scheduler;
import io.berth.events.sources.PollerSupervisor;
import io.berth.events.state.Command;
import io.berth.events.wire.Operation;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The routes for pauses, limits, event invoke configurations, dead-letter queues and schedules. */
final class SettingRoutes {
    private static final List<Outcome> NOT_FOUND = List.of(Outcome.NOT_FOUND);

    private final LeaderRoutes routes;

    SettingRoutes(final LeaderRoutes routes) {
        this.routes = routes;
    }

    void add() {
        routes.add(Operation.PAUSE, this::pause);
        routes.add(
                Operation.SET_LIMITS,
                request -> {
                    request.requireOperator();
                    return change(new Command.SetLimits(body(request, StoreLimits.class)));
                });
        routes.add(
                Operation.CONFIGS,
                request -> {
                    final Target function = LeaderRoutes.function(request);
                    return routes.look(leader -> leader.view.configs(function));
                });
        routes.add(Operation.PUT_CONFIG, this::putConfig);
        routes.add(
                Operation.DELETE_CONFIG,
                request -> {
                    final Target target = body(request, Target.class);
                    request.requireOwner(target.tenant());
                    return change(new Command.DeleteConfig(target));
                });
        routes.add(
                Operation.CHECK_QUEUE,
                request -> checkQueue(ownTenant(request), request.parameter("queue")));
        routes.add(Operation.SET_DEAD_LETTER, this::setDeadLetter);
        routes.add(Operation.SCHEDULE, this::schedule);
        routes.add(Operation.SCHEDULES, this::schedules);
        routes.add(Operation.CREATE_SCHEDULE, request -> putSchedule(request, true));
        routes.add(Operation.UPDATE_SCHEDULE, request -> putSchedule(request, false));
        routes.add(
                Operation.DELETE_SCHEDULE,
                request ->
                        change(
                                new Command.DeleteSchedule(
                                        ownTenant(request),
                                        name(request, "group"),
                                        name(request, "name"))));
    }

    private List<Outcome> change(final Command command) throws IOException {
        return routes.change(List.of(command));
    }

    private List<Outcome> pause(final ControlRequest request) throws IOException {
        final boolean paused = body(request, Boolean.class);
        if (ownTenant(request).isEmpty()) {
            return change(new Command.PauseStore(paused));
        }
        final Target function = LeaderRoutes.function(request);
        // A deleted function can still have events, and be paused.
        return routes.look(leader -> leader.view.hasQueue(function)) || routes.mayExist(function)
                ? change(new Command.Pause(function, paused))
                : NOT_FOUND;
    }

    private List<Outcome> putConfig(final ControlRequest request) throws IOException {
        final InvokeConfig config = body(request, InvokeConfig.class);
        final String tenant = config.target().tenant();
        request.requireOwner(tenant);
        for (final String destination : List.of(config.onSuccess(), config.onFailure())) {
            if (QueueArn.parse(destination).isPresent()) {
                checkQueue(tenant, destination);
            } else if (!destination.isEmpty()
                    && !routes.mayBeCalled(Target.of(tenant, destination))) {
                return NOT_FOUND;
            }
        }
        return routes.mayExist(config.target()) ? change(new Command.PutConfig(config)) : NOT_FOUND;
    }

    private List<Outcome> checkQueue(final String tenant, final String arn) throws IOException {
        final QueueArn queue = Mapping.Source.ofQueue(arn).queue();
        if (Broker.ofQueue(routes.look(leader -> leader.view.brokers()), tenant, queue).isEmpty()) {
            throw new IllegalArgumentException(PollerSupervisor.noBroker(tenant, arn));
        }
        return List.of(Outcome.OK);
    }

    private List<Outcome> setDeadLetter(final ControlRequest request) throws IOException {
        final Target function = LeaderRoutes.function(request);
        final String arn = request.parameter("queue");
        final boolean isCopy = Boolean.parseBoolean(request.parameter("copy"));
        final List<Command.SetDeadLetter> commands =
                routes.look(leader -> DeadLetterSync.commands(leader.view, function, arn, isCopy));
        if (commands.isEmpty()) {
            return List.of(Outcome.OK);
        }
        if (!arn.isEmpty()) {
            checkQueue(function.tenant(), arn);
        }
        return routes.change(commands).subList(commands.size() - 1, commands.size());
    }

    private List<ScheduleInfo> schedule(final ControlRequest request) throws IOException {
        final String tenant = ownTenant(request);
        final String group = name(request, "group");
        final String name = name(request, "name");
        return routes.look(
                leader ->
                        found(leader.view.schedule(tenant, group, name)).stream()
                                .map(leader.steps::describe)
                                .toList());
    }

    private Page<ScheduleInfo> schedules(final ControlRequest request) throws IOException {
        final String tenant = ownTenant(request);
        final String prefix = name(request, "prefix");
        final String cursor = request.parameter("cursor");
        final int limit = (int) request.number("limit");
        return routes.look(
                leader -> {
                    final Page<ScheduleInfo> page =
                            leader.view.schedules(tenant, prefix, cursor, limit);
                    return new Page<>(
                            page.items().stream().map(leader.steps::describe).toList(),
                            page.next());
                });
    }

    private List<Outcome> putSchedule(final ControlRequest request, final boolean creates)
            throws IOException {
        final Schedule schedule = body(request, Schedule.class);
        request.requireOwner(schedule.target().tenant());
        if (schedule.target().isQueue()) {
            throw new IllegalArgumentException("the target of a schedule must be a function");
        }
        if (!routes.mayTake(schedule.target(), false)) {
            throw new IllegalArgumentException(
                    schedule.provisions()
                            ? TenantIsolationMode.excludes(TenantIsolationMode.PROVISIONED)
                                    .getMessage()
                            : Target.needsTenantId(schedule.target().function()));
        }

        if (!routes.look(leader -> leader.clock().isKnown())) {
            throw new ControlException(
                    ControlException.BUSY,
                    "it has not compared its clock with another member's yet");
        }
        return routes.changeEach(
                leader -> {
                    final ScheduleInfo old =
                            creates
                                    ? null
                                    : leader.view.schedule(
                                            schedule.target().tenant(),
                                            schedule.group(),
                                            schedule.name());

                    final Command put = Scheduler.put(schedule, old, leader.clock().wallMs());
                    return List.of(
                            creates || old != null
                                    ? leader.append(put)
                                    : CompletableFuture.completedFuture(Outcome.NOT_FOUND));
                });
    }
}
