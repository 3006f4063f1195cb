package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.Broker;
import io.berth.events.Counts;
import io.berth.events.Mapping;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.QueueArn;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The commands that the simulation does not send. */
class EventMachineTest {
    private static final Target FUNCTION = Target.of("shop", "f");
    private static final String QUEUE = "arn:aws:sqs:eu-west-1:000000000000:letters";

    private final EventMachine machine = new EventMachine(new MemoryStore());
    private final EventView view = machine.view();
    private long nowMs;

    private Outcome apply(final Command command) {
        return machine.apply(
                        LogEntry.read(
                                new LogEntry(LogEntry.FORMAT, 0, nowMs, nowMs, List.of(command))
                                        .toBytes()))
                .get(0);
    }

    @Test
    void shouldSendOneDeadLetterForAnEventThatExpiresAndNoneForThatLetter() throws IOException {
        final NewEvent event = NewEvent.of(Target.of("shop", "f:live"), "[1]".getBytes(UTF_8));
        apply(new Command.SetDeadLetter(FUNCTION, QUEUE));
        apply(new Command.Accept(event));
        nowMs = TimeUnit.HOURS.toMillis(7);
        apply(new Command.Sweep(10));
        final Event letter = view.next(Target.of("shop", "@letters"), 10, number -> false).get(0);
        assertEquals(QueueArn.parse(QUEUE).orElseThrow(), QueueArn.of(letter.target()));
        assertEquals(
                new QueueMessage(
                        "[1]",
                        Map.of(
                                "RequestID",
                                event.id().toString(),
                                "ErrorCode",
                                "429",
                                "ErrorMessage",
                                "EventAgeExceeded")),
                QueueMessage.read(view.payload(letter)));
        nowMs *= 2;
        apply(new Command.Sweep(10));
        assertEquals(
                List.of(2L, 2L),
                List.of(view.counts("shop").accepted(), view.counts("shop").failed()));
    }

    @Test
    void shouldKeepARecordOnceAndOnlyWithinTheQuota() {
        final Command keep =
                new Command.KeepFailed(
                        new UUID(1, 1), FUNCTION, new byte[600], 3, "RetriesExhausted", "boom");
        apply(new Command.SetLimits(new StoreLimits(1 << 20, 1 << 10, 80, 1)));
        assertEquals(Outcome.TENANT_FULL, apply(keep));
        apply(new Command.SetLimits(StoreLimits.DEFAULT));
        assertEquals(List.of(Outcome.OK, Outcome.DUPLICATE), List.of(apply(keep), apply(keep)));
        assertEquals(
                new Counts(1, 0, 0, 0, 1, 0, 0, 600 + Event.ROW_BYTES, 1), view.counts("shop"));
    }

    private static Mapping mapping(final int number, final String function) {
        return mapping(number, Target.of("shop", function), Mapping.Source.ofQueue(QUEUE));
    }

    private static Mapping mapping(
            final int number, final Target target, final Mapping.Source source) {
        return new Mapping(
                new UUID(0, number),
                target,
                source,
                Mapping.Batching.of(source.kind()),
                true,
                "",
                0);
    }

    @Test
    void shouldRefuseASecondMappingOfAQueueAndTooManyMappings() {
        for (int i = 0; i < Mapping.MAX_PER_TENANT; i++) {
            assertEquals(Outcome.OK, apply(new Command.PutMapping(mapping(i, "f" + i), true)));
        }
        assertEquals(Outcome.OK, apply(new Command.PutMapping(mapping(0, "f0"), true)));
        assertEquals(Outcome.CONFLICT, apply(new Command.PutMapping(mapping(0, "f1"), false)));
        assertEquals(Outcome.TOO_MANY, apply(new Command.PutMapping(mapping(-1, "other"), true)));
        assertEquals(
                Outcome.NOT_FOUND,
                apply(new Command.DeleteMapping("another tenant", new UUID(0, 0))));
        view.mappings("shop")
                .forEach(mapping -> apply(new Command.DeleteMapping("shop", mapping.id())));
        assertEquals(0, view.status(0).bytes());
    }

    @Test
    void shouldFireOnceIfTheCreationOfAScheduleThatDeletesItselfIsRepeated() {
        final Schedule schedule =
                new Schedule(
                        "default",
                        "once",
                        FUNCTION,
                        "at(2020-01-01T00:00:00)",
                        "UTC",
                        0,
                        0,
                        true,
                        "",
                        true,
                        "token",
                        "");
        for (int i = 0; i < 2; i++) {
            apply(new Command.PutSchedule(schedule, true, 0, 5));
            assertEquals(
                    Outcome.OK,
                    apply(
                            new Command.Fire(
                                    view.schedule("shop", "default", "once").revision(),
                                    5,
                                    5,
                                    0,
                                    ScheduleInfo.NEVER)));
        }
        assertEquals(1, view.counts("shop").accepted());
    }

    @Test
    void shouldLogATextWithAnUnpairedSurrogate() {
        assertEquals(
                Outcome.OK,
                apply(
                        new Command.Accept(
                                new NewEvent(new UUID(1, 1), FUNCTION, new byte[0], 0, "\ud800"))));
    }

    @Test
    void shouldNotLetAQueueBeItsOwnDeadLetterQueue() {
        apply(new Command.SetDeadLetter(FUNCTION, QUEUE));
        apply(new Command.SetDeadLetter(Target.of("shop", "@letters"), QUEUE));
        apply(new Command.Accept(NewEvent.of(FUNCTION, new byte[1])));
        for (int i = 0; i < 4; i++) {
            nowMs += TimeUnit.HOURS.toMillis(7);
            apply(new Command.Sweep(10));
        }
        assertEquals(2, view.counts("shop").accepted());
    }

    @Test
    void shouldRefuseReplaysOnceTheirDeadLettersHaveDoubledTheQuota() {
        final NewEvent event = NewEvent.of(FUNCTION, "1".repeat(9_000).getBytes(UTF_8));
        apply(new Command.SetLimits(new StoreLimits(1 << 20, 12_000, 80, 1)));
        apply(new Command.SetDeadLetter(FUNCTION, QUEUE));
        apply(new Command.Accept(event));
        final List<Outcome> replays = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            nowMs += TimeUnit.HOURS.toMillis(7);
            apply(new Command.Sweep(10));
            replays.add(apply(new Command.Replay("shop", event.id())));
        }
        assertEquals(List.of(Outcome.OK, Outcome.TENANT_FULL), replays);
    }

    @Test
    void shouldLetAnOperatorCancelWhatWasRunningInABackup() {
        final NewEvent event = NewEvent.of(FUNCTION, new byte[1]);
        apply(new Command.Accept(event));
        final long number = view.next(FUNCTION, 1, any -> false).get(0).number();
        assertEquals(Outcome.OK, apply(new Command.Begin(number, 1)));
        apply(new Command.TakeOver(0));
        assertEquals(Outcome.CONFLICT, apply(new Command.Cancel("shop", event.id())));
        apply(new Command.TakeOver(4_096));
        assertEquals(Outcome.OK, apply(new Command.Cancel("shop", event.id())));
    }

    private Outcome addBroker(final String name, final String region, final String tenant) {
        return apply(
                new Command.PutBroker(
                        new Broker(
                                name,
                                Broker.Kind.SQS,
                                "http://" + name,
                                region,
                                List.of(tenant),
                                Map.of())));
    }

    @Test
    void shouldRefuseABrokerThatAQueuesArnCouldNotTellFromAnother() {
        assertEquals(
                List.of(Outcome.OK, Outcome.OK, Outcome.CONFLICT, Outcome.OK, Outcome.OK),
                List.of(
                        addBroker("prod", "a", "shop"),
                        addBroker("prod", "a", "shop"),
                        addBroker("staging", "a", "shop"),
                        addBroker("staging", "b", "shop"),
                        addBroker("blogs", "a", "blog")));
    }

    private Outcome mapTopic(final String tenant, final String server, final String group) {
        final Mapping.Source topic =
                new Mapping.Source(Broker.Kind.KAFKA, server, "orders", group, 0);
        return apply(new Command.PutMapping(mapping(1, Target.of(tenant, "f"), topic), true));
    }

    @Test
    void shouldNotLetTwoTenantsShareTheOffsetsOfAGroup() {
        apply(
                new Command.PutBroker(
                        new Broker(
                                "k",
                                Broker.Kind.KAFKA,
                                "a:1,b:1",
                                "",
                                List.of("shop", "blog"),
                                Map.of())));
        assertEquals(
                List.of(Outcome.OK, Outcome.CONFLICT, Outcome.OK),
                List.of(
                        mapTopic("shop", "a:1", "g"),
                        mapTopic("blog", "b:1", "g"),
                        mapTopic("blog", "b:1", "h")));
    }

    @Test
    void shouldKeepAnEventsTenantIdAndNotTakeAnotherIdsEventForARepeat() {
        final NewEvent blue = NewEvent.of(FUNCTION, new byte[0]).withTenantId("blue");
        final List<Command> commands =
                Stream.of(blue, blue, blue.withTenantId("green"))
                        .<Command>map(Command.Accept::new)
                        .toList();
        final LogEntry entry =
                new LogEntry(LogEntry.formatOf(NewEvent.TENANT_ID_LEVEL), 0, 0, 0, commands);
        assertEquals(
                List.of(Outcome.OK, Outcome.DUPLICATE, Outcome.CONFLICT),
                machine.apply(LogEntry.read(entry.toBytes())));
        assertEquals("blue", view.find("shop", blue.id()).origin().tenantId());
    }
}
