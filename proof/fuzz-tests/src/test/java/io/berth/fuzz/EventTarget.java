package io.berth.fuzz;

import io.berth.events.Broker;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.NewEvent;
import io.berth.events.RetryPolicy;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.Target;
import io.berth.events.dispatch.Scheduler;
import io.berth.events.state.Command;
import io.berth.events.state.EventMachine;
import io.berth.events.state.LogEntry;
import io.berth.events.state.MemoryStore;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import io.berth.events.wire.Cbor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/** A request to the event store. Whatever decodes must be safe to log and to apply. */
public final class EventTarget {
    private static final long WALL_MS = 1_900_000_000_000L;

    private EventTarget() {}

    static List<byte[]> seeds() {
        final Target target = Target.of("tenant", "function:live");
        final NewEvent event =
                new NewEvent(new UUID(1, 2), target, new byte[] {'{', '}'}, 5, "trace");
        final UsageReport.Total total =
                new UsageReport.Total("tenant", "function", new Usage(1, 2, 3, 4, 5));
        return List.of(
                Cbor.write(new NewEvent[] {event, event}),
                Cbor.write(
                        new UsageReport(
                                new UUID(1, 2),
                                "worker",
                                UsageRow.hourOf(WALL_MS),
                                WALL_MS,
                                UsageReport.End.RUNNING,
                                List.of(total, total))),
                Cbor.write(
                        new Broker(
                                "b",
                                Broker.Kind.SQS,
                                "http://host:1",
                                "region",
                                List.of("tenant"),
                                Map.of("key", "value"))),
                Cbor.write(
                        new Mapping(
                                new UUID(1, 2),
                                target,
                                Mapping.Source.ofQueue("arn:aws:sqs:region:000000000000:queue"),
                                Mapping.Batching.of(Broker.Kind.SQS),
                                true,
                                "{}",
                                0)),
                Cbor.write(new InvokeConfig(target, new RetryPolicy(1, 60), "good", "bad:1", 0)),
                Cbor.write(
                        new Schedule(
                                "group",
                                "name",
                                target,
                                "cron(0 9 ? * MON-FRI *)",
                                "Europe/Paris",
                                0,
                                0,
                                true,
                                "<aws.scheduler.scheduled-time>",
                                true,
                                "token",
                                "{}")));
    }

    /** Loads what the first input would have to wait for. */
    public static void fuzzerInitialize() {
        seeds().forEach(EventTarget::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        play(
                () ->
                        Arrays.stream(Cbor.read(input, NewEvent[].class))
                                .<Command>map(Command.Accept::new)
                                .toList());
        play(() -> List.of(new Command.PutBroker(Cbor.read(input, Broker.class))));
        play(() -> List.of(new Command.PutMapping(Cbor.read(input, Mapping.class), true)));
        play(() -> List.of(new Command.ReportUsage(Cbor.read(input, UsageReport.class))));
        play(() -> configure(Cbor.read(input, InvokeConfig.class)));
        play(() -> List.of(Scheduler.put(Cbor.read(input, Schedule.class), null, WALL_MS)));
    }

    private static List<Command> configure(final InvokeConfig config) {
        return List.of(
                new Command.PutConfig(config),
                new Command.Accept(
                        new NewEvent(new UUID(1, 2), config.target(), new byte[0], 0, "")));
    }

    private static void play(final Supplier<List<Command>> decode) {
        final List<Command> commands;
        try {
            commands = decode.get();
        } catch (final IllegalArgumentException refusal) {
            Findings.checkOneLine(refusal);
            return;
        }
        final EventMachine machine = new EventMachine(new MemoryStore());
        apply(machine, 0, commands);
        // Firing and expiring make the store build payloads from what it has accepted.
        for (final ScheduleInfo due : machine.view().dueSchedules(null, ScheduleInfo.NEVER - 1)) {
            apply(
                    machine,
                    0,
                    List.of(
                            new Command.Fire(
                                    due.revision(),
                                    due.nextMs(),
                                    due.nextMs(),
                                    0,
                                    ScheduleInfo.NEVER)));
        }
        apply(machine, 2 * NewEvent.MAX_DELAY_MS, List.of(new Command.Sweep(100)));
    }

    private static void apply(
            final EventMachine machine, final long nowMs, final List<Command> commands) {
        final byte[] entry = new LogEntry(LogEntry.FORMAT, 0, nowMs, WALL_MS, commands).toBytes();
        Findings.check(
                machine.apply(LogEntry.read(entry)).size() == commands.size(),
                "a command has no outcome");
    }
}
