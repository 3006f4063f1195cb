package io.berth.proof.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.client.FunctionSettings;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.events.NewEvent;
import io.berth.events.Page;
import io.berth.events.StoreLimits;
import io.berth.invoker.Invocation;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.process.ProcessFunctions;
import io.berth.proof.rounds.BenchHarness;
import io.berth.proof.watch.ProcFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * Measures an event store of three members, beside its floor and other brokers, in alternating
 * turns.
 */
public final class EventBench extends BenchHarness {
    private static final String TENANT = "default";

    /** The function whose events only wait. */
    private static final String STORED = "stored";

    private static final String RUN = "run";
    private static final String CALLED = "called";
    private static final String OVER_HTTP = "over HTTP";
    private static final String BY_CLIENT = "by the Java client";
    private static final int PAYLOAD_BYTES = 2_048;
    private static final int SAMPLES = 500;
    private static final int BACKGROUND_RATE = 500;
    private static final int CALL_RATE = 500;
    private static final Duration TURN = Duration.ofSeconds(2);

    private final Settings settings;
    private final String payload =
            '"' + HexFormat.of().formatHex(randomBytes(PAYLOAD_BYTES / 2 - 1)) + '"';
    private final byte[] payloadBytes = payload.getBytes(UTF_8);
    private final List<Target> targets = new ArrayList<>();
    private StoreMembers store;

    /**
     * What to measure.
     *
     * @param backlog the number of waiting events to compare an empty store with, instead of the
     *     other parts; or 0.
     * @param sqs the URL of an SQS-compatible server, or null.
     * @param kafka Kafka's bootstrap servers, or null.
     */
    public record Settings(int rounds, Duration warmUp, int backlog, String sqs, String kafka) {}

    public EventBench(final Settings settings, final Consumer<String> steps) {
        super(steps);
        this.settings = settings;
    }

    private static byte[] randomBytes(final int length) {
        final byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    public List<Target> run() {
        start(newCluster().records(false).workers(1).frontEnds(1).eventMembers(3));
        store = new StoreMembers(this);
        store.client()
                .setLimits(
                        new StoreLimits(
                                1L << 40,
                                1L << 40,
                                StoreLimits.DEFAULT.sharePercent(),
                                StoreLimits.DEFAULT.retryDelayMs()));
        for (final String name : List.of(STORED, RUN, CALLED)) {
            createFunction(
                    ProcessFunctions.script(
                            cluster(),
                            FunctionSettings.defaults(TENANT, name),
                            FunctionRuntime.PYTHON,
                            "def handler(event, context):\n    return 1\n"));
        }
        store.client().pause(TENANT, STORED, true);
        if (settings.backlog > 0) {
            measureBacklog();
        } else {
            measureRates();
            measureLatency();
            measureNeighbour();
        }
        return targets;
    }

    private Senders.Connection connect(final String function) {
        final HttpCaller caller =
                new HttpCaller(HttpCaller.invocations(cluster().frontEnds().url(0), function));
        return new Senders.Connection() {
            @Override
            public void send() {
                if (function.equals(CALLED)) {
                    caller.call();
                } else {
                    caller.sendEvent(Invocation.newId(), 1, payload);
                }
            }

            @Override
            public void close() {
                caller.close();
            }
        };
    }

    private long overHttp(final String function, final BooleanSupplier continues) {
        return Senders.overThreads(Senders.WINDOW, () -> connect(function), continues);
    }

    private CompletableFuture<?> submit() {
        return store.client()
                .submit(
                        new NewEvent(
                                Invocation.newId(),
                                io.berth.events.Target.of(TENANT, STORED),
                                payloadBytes,
                                0,
                                ""))
                .thenAccept(
                        outcome -> {
                            if (!outcome.isAccepted()) {
                                throw new Failure("the store responded with " + outcome);
                            }
                        });
    }

    /** Returns only when the last event has run, so that its time counts. */
    private long acceptAndRun(final BooleanSupplier continues) {
        final long wanted = store.client().status().counts().done();
        final long sent = overHttp(RUN, continues);
        await("the events to run", () -> store.client().status().counts().done() >= wanted + sent);
        return sent;
    }

    private void measureRates() {
        final String run = OVER_HTTP + ", and run in Python";
        final Map<String, ToLongFunction<BooleanSupplier>> loads = new LinkedHashMap<>();
        loads.put(OVER_HTTP, continues -> overHttp(STORED, continues));
        loads.put(run, this::acceptAndRun);
        loads.put(
                BY_CLIENT,
                continues ->
                        Senders.inWindow(
                                Senders.WINDOW, this::submit, sent -> continues.getAsBoolean()));
        if (settings.sqs != null) {
            loads.put("by SQS", BrokerPeers.sqs(this, settings.sqs, payload));
        }
        if (settings.kafka != null) {
            loads.put("by Kafka with acks=all", BrokerPeers.kafka(this, settings.kafka, payload));
        }
        loads.forEach(
                (name, load) -> {
                    step("warming up: %s", name);
                    Senders.perSecond(settings.warmUp, load);
                });
        final Map<String, double[]> rates =
                rounds(0, settings.rounds)
                        .figures(
                                "events a second",
                                List.copyOf(loads.keySet()),
                                name -> Senders.perSecond(TURN, loads.get(name)));
        final Map<String, Integer> least = Map.of(OVER_HTTP, 3_000, run, 1_500);
        rates.forEach(
                (name, all) ->
                        targets.add(
                                least.containsKey(name)
                                        ? PairedRatio.of(all)
                                                .atLeast(
                                                        least.get(name),
                                                        "events/s accepted " + name)
                                        : PairedRatio.of(all)
                                                .unbounded("events/s accepted " + name)));
    }

    private void measureLatency() {
        final double[][] us;
        try (SyncedEcho floor = own(new SyncedEcho());
                Senders.Connection connection = connect(STORED)) {
            step("warming up: a synced echo");
            floor.start();
            for (final long endNs = System.nanoTime() + settings.warmUp.toNanos();
                    System.nanoTime() - endNs < 0; ) {
                floor.echoNs();
                connection.send();
            }
            us =
                    inRounds(
                            "one event at a time",
                            () -> percentileUs(50, SAMPLES, floor::echoNs),
                            () -> percentileUs(50, SAMPLES, () -> timeNs(connection::send)),
                            () -> percentileUs(50, SAMPLES, () -> timeNs(() -> submit().join())));
        }
        final double[] echo = us[0];
        targets.add(PairedRatio.of(echo).unbounded("us of a synced echo, p50"));
        targets.add(PairedRatio.of(us[1], echo).atMost(3, "one event " + OVER_HTTP + " to that"));
        targets.add(PairedRatio.of(us[2], echo).atMost(3, "one event " + BY_CLIENT + " to that"));
    }

    private void measureNeighbour() {
        final double[][] us;
        try (Senders.Connection calls = connect(CALLED)) {
            step("warming up: synchronous calls");
            Senders.perSecond(
                    settings.warmUp,
                    continues -> Senders.overThreads(1, () -> calls::send, continues));
            final DoubleSupplier p99 =
                    () -> {
                        final Runnable pace = pace(CALL_RATE);
                        return percentileUs(
                                99,
                                (int) (CALL_RATE * TURN.toSeconds()),
                                () -> {
                                    pace.run();
                                    return timeNs(calls::send);
                                });
                    };
            final DoubleSupplier beside =
                    () -> {
                        final AtomicBoolean continues = new AtomicBoolean(true);
                        final Runnable pace = pace(BACKGROUND_RATE);
                        final CompletableFuture<Long> events =
                                CompletableFuture.supplyAsync(
                                        () ->
                                                acceptAndRun(
                                                        () -> {
                                                            pace.run();
                                                            return continues.get();
                                                        }),
                                        BackgroundThread.onDemand("berth-bench-events"));
                        pass(Duration.ofMillis(300));
                        final double besideUs = p99.getAsDouble();
                        continues.set(false);
                        events.join();
                        return besideUs;
                    };
            us = inRounds("synchronous calls beside events", p99, beside);
        }
        targets.add(PairedRatio.of(us[0]).unbounded("us of a synchronous call, p99"));
        targets.add(
                PairedRatio.of(us[1], us[0])
                        .atMost(2, "the same beside " + BACKGROUND_RATE + " events/s, to that"));
    }

    /** Returns what makes its callers, all together, proceed at a constant rate. */
    private static Runnable pace(final int perSecond) {
        final AtomicLong nextNs = new AtomicLong(System.nanoTime());
        return () ->
                LockSupport.parkNanos(
                        nextNs.addAndGet(TimeUnit.SECONDS.toNanos(1) / perSecond)
                                - System.nanoTime());
    }

    private void measureBacklog() {
        final double[][] empty = measureStore("an empty store");
        final long missing = settings.backlog - store.client().status().counts().waiting();
        Senders.inWindow(
                Page.MAX_ITEMS,
                this::submit,
                sent -> {
                    if (sent % 10_000 == 0) {
                        step("filling the store: %d of %d", sent, missing);
                    }
                    return sent < missing && !isClosed();
                });
        final double[][] full = measureStore("the backlog");
        final List<String> names =
                List.of("events/s accepted", "MiB of the leader", "ms of a fail-over");
        for (int i = 0; i < names.size(); i++) {
            targets.add(PairedRatio.of(empty[i]).unbounded(names.get(i) + ", empty"));
            final PairedRatio ratio = PairedRatio.of(full[i], empty[i]);
            final String name = "the same with " + settings.backlog + " waiting, to that";
            targets.add(i == 0 ? ratio.atLeast(1 / 1.5, name) : ratio.atMost(1.5, name));
        }
    }

    /** Returns the rates, the leader's memory and the fail-over times of all rounds. */
    private double[][] measureStore(final String name) {

        // A fail-over leaves members with cold compilers, so the rates come first.
        step("warming up: %s", name);
        Senders.perSecond(settings.warmUp, continues -> overHttp(STORED, continues));
        final double[][] steady =
                inRounds(
                        name,
                        () ->
                                Senders.perSecond(
                                        TURN.multipliedBy(2),
                                        continues -> overHttp(STORED, continues)),
                        () ->
                                new ProcFiles(store.leader().identity().orElseThrow().pid())
                                                .status()
                                                .rss()
                                        / (double) (1 << 20));
        return new double[][] {
            steady[0], steady[1], inRounds("fail-over with " + name, this::failOverMs)[0]
        };
    }

    private double failOverMs() {
        final LocalProcess leader = store.leader();
        final long tookNs =
                timeNs(
                        () -> {
                            store.kill(List.of(leader));
                            submit().join();
                        });
        store.startAll();
        return tookNs / 1e6;
    }

    /** Lets the measurements take turns, and returns their figures by measurement and round. */
    private double[][] inRounds(final String what, final DoubleSupplier... measurements) {
        return rounds(0, settings.rounds)
                .figures(what, List.of(measurements), DoubleSupplier::getAsDouble)
                .values()
                .toArray(double[][]::new);
    }

    private static long timeNs(final Runnable work) {
        final long startNs = System.nanoTime();
        work.run();
        return System.nanoTime() - startNs;
    }

    private static double percentileUs(
            final int percent, final int count, final LongSupplier sampleNs) {
        return LongStream.generate(sampleNs).limit(count).sorted().toArray()[count * percent / 100]
                / 1e3;
    }
}
