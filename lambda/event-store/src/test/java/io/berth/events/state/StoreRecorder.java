package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.Broker;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.RetryPolicy;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;

/**
 * Writes a log that has every command of the event store, with the outcomes and the digest of each
 * entry, and with all rows at intervals. {@code config/record-release} runs it against the jars of
 * a release, so it must do without test libraries. {@code ReleasedStoreTest} reads the result.
 */
final class StoreRecorder {
    private static final int ENTRIES = 900;
    private static final int ROWS_EVERY = 300;

    /** Earlier entries have the previous level, so that the release also decides on older rows. */
    private static final int RAISED_AT = 60;

    private static final long EPOCH_MS = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
    private static final String QUEUE = "arn:aws:sqs:eu-west-1:000000000000:jobs";
    private static final List<String> FILTERS =
            List.of("{\"body\":{\"kind\":[\"café\"]}}", "{\"body\":[{\"prefix\":\"a\"}]}");
    private static final HexFormat HEX = HexFormat.of();

    private final Random random = new Random(1);
    private final MemoryStore store = new MemoryStore();
    private final EventMachine machine = new EventMachine(store);
    private long nowMs;
    private int level;

    private StoreRecorder() {}

    /** Takes the path of the file to write, {@code store.txt.gz}. */
    public static void main(final String... args) throws Exception {
        try (PrintStream out =
                new PrintStream(
                        new GZIPOutputStream(Files.newOutputStream(Path.of(args[0]))),
                        false,
                        UTF_8)) {
            new StoreRecorder().writeTo(out);
        }
    }

    private void writeTo(final PrintStream out) {
        for (int number = 0; number < ENTRIES; number++) {
            // The long pauses let events expire and be forgotten.
            nowMs += number % 200 == 150 ? TimeUnit.HOURS.toMillis(25) : random.nextInt(20_000);
            final List<Command> commands = new ArrayList<>();
            if (number % 100 == 0) {
                commands.add(new Command.TakeOver(number / 500));
            }
            level = StoredFormat.NEWEST_LEVEL - (number < RAISED_AT ? 1 : 0);
            addCommands(commands);
            final LogEntry entry =
                    new LogEntry(LogEntry.formatOf(level), number / 100, nowMs, wallMs(), commands);
            final List<Outcome> outcomes = machine.apply(entry);
            out.print(
                    "entry\t"
                            + HEX.formatHex(entry.toBytes())
                            + '\t'
                            + outcomes
                            + '\t'
                            + machine.view().header().digest()
                            + '\n');
            if ((number + 1) % ROWS_EVERY == 0) {
                out.print(describe(store) + '\n');
            }
        }
    }

    /** Returns one line with all keys and values. */
    static String describe(final MemoryStore store) {
        final StringBuilder line = new StringBuilder("rows");
        store.rows()
                .forEach(
                        (key, value) ->
                                line.append('\t')
                                        .append(HEX.formatHex(key))
                                        .append('=')
                                        .append(HEX.formatHex(value)));
        return line.toString();
    }

    private void addCommands(final List<Command> commands) {
        final Target target =
                new Target(pick("shop", "café"), pick("f", "g"), pick("", "live"), "eu-west-1");
        commands.add(
                pick(
                        ofEvents(target),
                        ofEvents(target),
                        ofSettings(target),
                        ofSources(target),
                        ofUsage(target)));
        for (final Event event : machine.view().next(target, random.nextInt(2), number -> false)) {
            commands.add(new Command.Begin(event.number(), event.begins() + 1));
        }
        for (final Event event : machine.view().running()) {
            final RunResult result = new RunResult(kindOfResult(), "3", payload());
            commands.add(
                    pick(
                            new Command.Resume(event.number(), event.begins(), event.attempt() + 1),
                            new Command.End(
                                    event.number(), event.begins(), event.attempt(), result)));
        }
        for (final ScheduleInfo due : machine.view().dueSchedules(null, wallMs())) {
            commands.add(
                    new Command.Fire(
                            due.revision(),
                            due.nextMs(),
                            wallMs(),
                            2,
                            pick(wallMs() + 60_000, ScheduleInfo.NEVER)));
        }
    }

    private RunResult.Kind kindOfResult() {
        final RunResult.Kind kind = pick(RunResult.Kind.values());
        return kind == RunResult.Kind.DAMAGED ? RunResult.ofLostPayload().kind() : kind;
    }

    private Command ofEvents(final Target target) {
        final UUID id = new UUID(-7, random.nextInt(40));
        final String tenantId = level < NewEvent.TENANT_ID_LEVEL ? "" : pick("", "blue");
        return pick(
                new Command.Accept(new NewEvent(id, target, payload(), 0, "", tenantId)),
                new Command.Accept(
                        new NewEvent(
                                id,
                                target,
                                payload(),
                                30_000,
                                "Root=1-5759e988-bd862e3fe1be46a994272793")),
                new Command.KeepFailed(id, target, payload(), 3, "RetriesExhausted", "no stock"),
                new Command.Replay(target.tenant(), id),
                new Command.Cancel(target.tenant(), id),
                new Command.Sweep(5));
    }

    private Command ofSettings(final Target target) {
        final boolean provisions = level >= Schedule.PROVISION_LEVEL && pick(true, false, false);
        final Schedule schedule =
                new Schedule(
                        "default",
                        pick("hourly", "nightly"),
                        target,
                        "rate(1 minute)",
                        "Europe/Paris",
                        5,
                        2 * EPOCH_MS,
                        pick(true, true, false),
                        provisions ? "" : pick("", "\"<aws.scheduler.scheduled-time>\""),
                        pick(true, false, false),
                        "token",
                        "{\"Description\":\"é\"}",
                        provisions,
                        provisions ? 3 : 0);
        return pick(
                new Command.Pause(target, pick(true, false, false)),
                new Command.PauseStore(false),
                new Command.SetLimits(
                        new StoreLimits(1L << 33, pick(40_000L, 1L << 32), 70, 9_000)),
                new Command.PutConfig(
                        new InvokeConfig(
                                target,
                                pick(new RetryPolicy(1, 600), RetryPolicy.DEFAULT),
                                pick("", "done:2"),
                                pick(QUEUE, "failed"),
                                wallMs())),
                new Command.DeleteConfig(target),
                new Command.SetDeadLetter(target, pick(QUEUE, QUEUE, "")),
                new Command.PutSchedule(schedule, true, wallMs(), wallMs() + 60_000),
                new Command.PutSchedule(schedule, false, wallMs(), wallMs() + 60_000),
                new Command.DeleteSchedule(target.tenant(), "default", "hourly"));
    }

    private Command ofSources(final Target target) {
        final UUID id = new UUID(9, random.nextInt(4));
        final Mapping.Source source =
                pick(
                        Mapping.Source.ofQueue(QUEUE),
                        new Mapping.Source(
                                Broker.Kind.KAFKA,
                                "kafka.test:9092",
                                "orders",
                                id.toString(),
                                EPOCH_MS));
        final Mapping plain =
                new Mapping(
                        id,
                        target,
                        source,
                        new Mapping.Batching(20, 500, pick(true, false), 4, 2, 900),
                        pick(true, false),
                        "{}",
                        wallMs());
        final Mapping mapping =
                level < Mapping.FILTER_LEVEL
                        ? plain
                        : pick(plain, plain.withFilters(List.of()), plain.withFilters(FILTERS));
        final List<String> tenants = List.of("shop", "café");
        return pick(
                new Command.PutBroker(
                        new Broker(
                                "jobs",
                                Broker.Kind.SQS,
                                "http://sqs.test:9324",
                                "eu-west-1",
                                tenants,
                                login())),
                new Command.PutBroker(
                        new Broker(
                                "stream",
                                Broker.Kind.KAFKA,
                                "kafka.test:9092",
                                "",
                                tenants,
                                Map.of())),
                new Command.DeleteBroker("stream"),
                new Command.PutMapping(mapping, true),
                new Command.PutMapping(mapping, false),
                new Command.DeleteMapping(target.tenant(), id));
    }

    private Map<String, String> login() {
        final Map<String, String> plain = Map.of(Broker.KEY_ID, "id", Broker.SECRET_KEY, "secret");
        return level == StoredFormat.FIRST_LEVEL
                ? plain
                : pick(plain, Map.of(Broker.SEALED, "berth-sealed-1:00000000:AAAA"));
    }

    private Command ofUsage(final Target target) {
        final List<UsageReport.Total> totals =
                List.of(
                        new UsageReport.Total(
                                target.tenant(),
                                target.function(),
                                new Usage(nowMs / 1_000, nowMs, 128 * nowMs, nowMs / 2, 7)));
        return pick(
                new Command.AddUsage(totals),
                new Command.ReportUsage(
                        new UsageReport(
                                new UUID(3, random.nextInt(9)),
                                "worker-0",
                                UsageRow.hourOf(wallMs()),
                                wallMs(),
                                pick(UsageReport.End.values()),
                                totals)));
    }

    private byte[] payload() {
        return pick(
                        "",
                        "not JSON",
                        "{\"errorMessage\":\"naïve \uD83D\uDE00\"}",
                        '"' + "é".repeat(4_200) + '"')
                .getBytes(UTF_8);
    }

    private long wallMs() {
        return EPOCH_MS + nowMs;
    }

    @SafeVarargs
    private <T> T pick(final T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
