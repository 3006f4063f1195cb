package io.berth.proof.bookings;

import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.errors.Failure;
import io.berth.ops.output.ReportText;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.proof.latency.EmptyHandler;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.LoadCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Measures how two clients share booked slots on a local cluster, and the cost to the nodes. */
public final class SharingBench extends Harness {
    private static final String TENANT = "bench";
    private static final List<String> FUNCTIONS = List.of("shared", "single");
    private static final int SHARED = 0;
    private static final int SINGLE = 1;
    private static final int SLOTS = 64;
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Duration TURN = Duration.ofMillis(500);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration RUN_IN = Duration.ofMillis(100);
    private static final Duration SHORT_RUN = Duration.ofMillis(1);
    private static final Duration LONG_RUN = Duration.ofMillis(10);

    /** The time after which a client has released an unused booking. */
    private static final Duration IDLE = Duration.ofMillis(1_300);

    /** Pause between calls: too long to cause a booking, and no multiple of the run time. */
    private static final Duration BETWEEN_CALLS = Duration.ofMillis(113);

    private static final double NS_PER_MS = 1e6;

    private final int rounds;
    private Callers first;
    private Callers second;

    /** One round's results. {@code crowded} and {@code afterBurst} are throughput ratios. */
    private record Round(
            double crowded, double afterBurst, double evenMs, double difference, double entries) {}

    public SharingBench(final int rounds, final Consumer<String> steps) {
        super(steps);
        this.rounds = rounds;
    }

    public List<Target> run() {
        start(newCluster().records(false).workers(2));
        createFunctions();
        first = own(new Callers(connect(DEADLINE, TENANT, FUNCTIONS)));
        second = own(new Callers(connect(DEADLINE, TENANT, FUNCTIONS)));
        final List<Target> targets = new ArrayList<>(shares());
        targets.add(waitForBookedSlot());
        targets.add(timeOfNodes());
        return targets;
    }

    private void createFunctions() {
        final Path jar = cluster().directory().resolve("empty.jar");
        setTenant(TENANT, 10_000);
        createFunction(
                provisioned(TENANT, FUNCTIONS.get(SHARED), SLOTS)
                        .with(FunctionJar.asCode(jar, EmptyHandler.class))
                        .with(s -> s.reservedConcurrency = SLOTS));
        createFunction(
                provisioned(TENANT, FUNCTIONS.get(SINGLE), 1).with(s -> s.reservedConcurrency = 1));
        await("the sandboxes", () -> operator().status().sandboxesIdle() > SLOTS);
    }

    private List<Target> shares() {
        round(0); // warms up
        final List<Round> all = IntStream.rangeClosed(1, rounds).mapToObj(this::round).toList();
        return List.of(
                median(all, Round::crowded)
                        .atLeast(0.9, "calls a second, 128 callers / 64 callers, on 64 slots"),
                median(all, Round::afterBurst)
                        .atLeast(0.9, "calls a second after / before a second client's burst"),
                median(all, Round::evenMs)
                        .atMost(100, "ms until the second client has half of the slots"),
                median(all, Round::difference)
                        .atMost(1, "slots that one has more than the other from then on"),
                median(all, Round::entries).atMost(30, "log entries a second from then on"));
    }

    private Round round(final int number) {
        step("sharing: round %d of %d", number, rounds);
        final double fitting = callsPerSecond(SLOTS);
        final double crowded = callsPerSecond(2 * SLOTS);

        final UsedBookings won = second.tell(new UsedBookings());
        final long burstNs = System.nanoTime();
        second.keep(SHARED, 2 * SLOTS, Duration.ZERO);
        await("half of the slots", () -> second.completed() > 0 && won.count() >= SLOTS / 2);
        pass(RUN_IN);
        final UsedBookings ofFirst = first.tell(new UsedBookings());
        final UsedBookings ofSecond = second.tell(new UsedBookings());
        final double entries =
                perSecond(() -> cluster().node(0).counter("berth-entries"), SECOND.multipliedBy(2));
        final int difference = Math.abs(ofFirst.count() - ofSecond.count());

        second.rest();
        pass(IDLE);
        return new Round(
                crowded / fitting,
                callsPerSecond(2 * SLOTS) / crowded,
                (won.reachedNs(SLOTS / 2) - burstNs) / NS_PER_MS,
                difference,
                entries);
    }

    private double callsPerSecond(final int callers) {
        first.keep(SHARED, callers, Duration.ZERO);
        pass(RUN_IN);
        return perSecond(first::completed, TURN);
    }

    /** Measures how long occasional calls wait while another client keeps the only slot busy. */
    private Target waitForBookedSlot() {
        step("sharing: calls that need a booked slot");
        first.keep(SINGLE, 1, LONG_RUN);
        pass(IDLE);
        final CallLog runs = first.tell(new CallLog());
        final CallLog calls = second.tell(new CallLog());
        for (int i = 0; i < 2 * rounds; i++) {
            final int before = second.completed();
            second.callOnce(SINGLE);
            await("the second client's call", () -> second.completed() > before);
            pass(BETWEEN_CALLS);
        }
        return median(
                        calls.all(),
                        call -> (call.placedNs() - nextEndNs(runs, call.startNs())) / NS_PER_MS)
                .atMost(2, "ms that another client's call waits beyond the rest of the run");
    }

    private static long nextEndNs(final CallLog runs, final long afterNs) {
        return runs.all().stream()
                .mapToLong(LoadCall::endNs)
                .filter(ns -> ns >= afterNs)
                .min()
                .orElse(afterNs);
    }

    /** Measures the nodes' CPU time. A modest rate suffices: a booking's cost is fixed. */
    private Target timeOfNodes() {
        step("sharing: CPU time of the nodes");
        final Duration time = TURN.multipliedBy(rounds);
        final double restingBefore = restingMs(time.dividedBy(2));
        first.keep(SINGLE, 1, SHORT_RUN);
        final int before = first.completed();
        final double loadedMs = perSecond(this::msOfNodes, time);
        final double restingMs = (restingBefore + restingMs(time.dividedBy(2))) / 2;
        final double ms = (loadedMs - restingMs) * time.toMillis() / (first.completed() - before);
        return new Target(
                "processor ms of the nodes for 1,000 booked calls, above rest",
                "at most 10",
                ReportText.tenths(ms),
                ms <= 10);
    }

    private double restingMs(final Duration time) {
        first.rest();
        pass(IDLE);
        return perSecond(this::msOfNodes, time);
    }

    private long msOfNodes() {
        return cluster().nodes().stream()
                .map(
                        node ->
                                node.handle()
                                        .flatMap(process -> process.info().totalCpuDuration())
                                        .orElseThrow(
                                                () ->
                                                        new Failure(
                                                                "cannot read the CPU time of "
                                                                        + node.name())))
                .mapToLong(Duration::toMillis)
                .sum();
    }

    private double perSecond(final LongSupplier counter, final Duration time) {
        final long before = counter.getAsLong();
        final long fromNs = System.nanoTime();
        pass(time);
        return (counter.getAsLong() - before) * 1e9 / (System.nanoTime() - fromNs);
    }

    private static <T> PairedRatio median(final List<T> all, final ToDoubleFunction<T> value) {
        return PairedRatio.of(all.stream().mapToDouble(value));
    }
}
