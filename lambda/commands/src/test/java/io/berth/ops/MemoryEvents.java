package io.berth.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.events.Broker;
import io.berth.events.InvokeConfig;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.QueueArn;
import io.berth.events.Target;
import io.berth.events.dispatch.DeadLetterSync;
import io.berth.events.state.Command;
import io.berth.events.state.Event;
import io.berth.events.state.EventMachine;
import io.berth.events.state.EventView;
import io.berth.events.state.LogEntry;
import io.berth.events.state.MemoryStore;
import io.berth.events.state.RunResult;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The event store's real state machine, and the routes of its leader that the catalog uses. */
final class MemoryEvents {
    private final EventMachine machine = new EventMachine(new MemoryStore());
    final EventView view = machine.view();
    volatile boolean isFull;

    synchronized Outcome apply(final Command command) {
        return machine.apply(new LogEntry(LogEntry.FORMAT, 0, 0, 0, List.of(command))).get(0);
    }

    synchronized Object serve(final Operation operation, final ControlRequest request)
            throws IOException {
        final Supplier<Target> function =
                () -> Target.of(request.parameter("tenant"), request.parameter("function"));
        return switch (operation) {
            case CONFIGS -> view.configs(function.get());
            case PUT_CONFIG ->
                    List.of(
                            apply(
                                    new Command.PutConfig(
                                            Cbor.read(request.body(), InvokeConfig.class))));
            case DELETE_CONFIG ->
                    List.of(
                            apply(
                                    new Command.DeleteConfig(
                                            Cbor.read(request.body(), Target.class))));
            case QUEUES -> view.queues(request.parameter("tenant"), request.parameter("cursor"), 0);
            case SCHEDULES ->
                    view.schedules(request.parameter("tenant"), "", request.parameter("cursor"), 1);
            case MAPPINGS -> List.of();
            case BROKERS ->
                    List.of(
                            new Broker(
                                    "jobs",
                                    Broker.Kind.SQS,
                                    "http://sqs.invalid",
                                    Target.DEFAULT_REGION,
                                    List.of(MemoryCluster.TENANT),
                                    Map.of()));
            case LEVEL -> throw new ControlException(ControlException.NOT_FOUND, "no such route");
            case CHECK_QUEUE -> List.of(Outcome.OK);
            case SET_DEAD_LETTER -> {
                if (isFull && !request.parameter("queue").isEmpty()) {
                    yield List.of(Outcome.TENANT_FULL);
                }
                DeadLetterSync.commands(
                                view,
                                function.get(),
                                request.parameter("queue"),
                                Boolean.parseBoolean(request.parameter("copy")))
                        .forEach(this::apply);
                yield List.of(Outcome.OK);
            }
            default -> throw new UnsupportedOperationException(operation.name());
        };
    }

    /** Does what the leader does before an event fails. */
    void follow(final Target function, final String queueInManifest) {
        new DeadLetterSync(
                        view,
                        (command, applied) -> apply(command),
                        any -> CompletableFuture.completedFuture(queueInManifest))
                .follow(function, 0)
                .join();
    }

    /** What has become of a failed event. The queue's name is empty if none got it. */
    record Fate(int retries, String queue) {}

    Fate fail(final Target target) {
        final NewEvent sent = NewEvent.of(target, new byte[] {'1'});
        apply(new Command.Accept(sent));
        final Event event = view.find(target.tenant(), sent.id());
        apply(new Command.Begin(event.number(), 1));
        assertEquals(
                Outcome.OK,
                apply(
                        new Command.End(
                                event.number(),
                                1,
                                1,
                                RunResult.of(RunResult.Kind.NO_CONCURRENCY, ""))));
        final List<Event> letters = new ArrayList<>();
        view.allQueues(0)
                .forEach(
                        queue ->
                                letters.addAll(
                                        view.next(
                                                Target.of(queue.tenant(), queue.function()),
                                                2,
                                                any -> false)));
        letters.forEach(letter -> apply(new Command.Cancel(target.tenant(), letter.origin().id())));
        return new Fate(
                event.allowance().maxRetries(),
                letters.stream()
                        .map(letter -> QueueArn.of(letter.target()).name())
                        .collect(Collectors.joining(" and ")));
    }
}
