package io.berth.proof.failover;

import io.berth.client.FunctionSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SandboxCount;
import io.berth.proof.harness.Soundness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTally;
import io.berth.proof.load.OpenEndedRate;
import io.berth.proof.load.PlacementGap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Takes one node after another away under open-loop load, and measures the effect on clients and
 * whether any call is lost.
 */
public final class FailoverBench extends Harness {
    private static final String TENANT = "berth-failover";
    private static final int FUNCTIONS = 10;
    private static final int CONCURRENCY = 100_000;
    private static final Duration RUN_TIME = Duration.ofMillis(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Duration WARM_UP = Duration.ofSeconds(5);
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(15);
    private static final Duration LONGEST_RECORDED = Duration.ofMinutes(2);
    private static final long GAP_OF_CALM_NS = TimeUnit.SECONDS.toNanos(1);

    private final FailoverSettings settings;
    private final ProgressLine progress;
    private final LoadTally tally = new LoadTally();
    private final PlacementGap gap = new PlacementGap();
    private final LatencySeries series = new LatencySeries();
    private final List<FailoverRound> rounds = new ArrayList<>();
    private final LatencySummary placement = new LatencySummary();

    /**
     * When the warm-up has ended, or null. New JVMs place their first calls up to a second late.
     */
    private volatile Long warmNs;

    private long calmGapNs;

    // Set by begin.
    private BackgroundLoad ownLoad;
    private SandboxCount sandboxes;
    private ElectionTimer watch;
    private IntFunction<FailoverRound> ownRound;

    public FailoverBench(final FailoverSettings settings, final ProgressLine progress) {
        super(progress::event);
        this.settings = settings;
        this.progress = progress;
    }

    /** Measures a new local cluster. */
    public FailoverReport run() {
        try {
            begin(context -> {}, target -> {});
            runRounds(ownRound);
            stayCalm(ownLoad, watch::terms, this::failIfBroken);
            return finish();
        } finally {
            progress.clear();
        }
    }

    /**
     * Starts a new local cluster and its load, after letting the caller change both. A comparison
     * of clusters then calls {@link #nextRound} in turns, and {@link #finish}.
     */
    public void begin(
            final Consumer<LocalClusterContext> layout, final Consumer<ClientLoadTarget> client) {
        final LocalClusterContext context =
                newCluster()
                        .nodes(3)
                        .workers(3)
                        .directory(settings.directory())
                        .profile(settings.profile())
                        .workersHaveRoom()
                        // The history takes five records per call, too much for long runs.
                        .records(settings.calm().compareTo(LONGEST_RECORDED) <= 0)
                        .failoverProfile(settings.failoverProfile());
        settings.nodeProperties().forEach(context::nodeProperty);
        layout.accept(context);
        start(context);
        supervise();
        setTenant(TENANT, CONCURRENCY);
        functions().forEach(this::createFunction);
        final ClientLoadTarget target = connect(DEADLINE, TENANT, List.of());
        client.accept(target);
        ownLoad = startLoad(target);
        warmUp(ownLoad);
        sandboxes = SandboxCount.of(cluster());
        watch = own(new ElectionTimer(cluster()).start());
        ownRound =
                settings.means() == FailoverSettings.Means.SIGNAL
                        ? new FailoverRounds(settings, this, ownLoad, gap, watch)::round
                        : new PlannedRounds(settings, this, cluster(), ownLoad, gap)::round;
    }

    /** Takes a node away once. */
    public FailoverRound nextRound() {
        return runRound(ownRound);
    }

    /** Returns how many leaders have been elected since {@link #begin}. */
    public long elections() {
        return watch.terms();
    }

    /**
     * Returns the longest gap between two {@link System#nanoTime()} values after the last round.
     */
    public long longestGapMs(final long fromNs, final long toNs) {
        return TimeUnit.NANOSECONDS.toMillis(gap.longestNs(fromNs, toNs));
    }

    /** Throws if the load has broken off, or a process has exited. */
    public void failIfBroken() {
        ownLoad.failIfBroken();
        cluster().failIfEnded(cluster().processes().toList());
    }

    /** Stops the load, and checks the cluster. */
    public FailoverReport finish() {
        final int open = ownLoad.stop();
        final Soundness end = judge(awaitQuiet(SETTLE_LIMIT));
        return new FailoverReport(
                settings,
                List.copyOf(rounds),
                tally,
                placement,
                open,
                new Soundness(
                        end.doubleGranted(),
                        end.digestsEqual() && rounds.stream().allMatch(FailoverRound::digestsEqual),
                        end.history()),
                sandboxes.gone(),
                watch.terms() - causedElections(),
                TimeUnit.NANOSECONDS.toMillis(calmGapNs),
                series,
                true);
    }

    /**
     * Measures a running cluster with planned rounds, and deletes the test's functions afterwards.
     */
    public FailoverReport runOn(final ClusterNodes running, final Duration connectTimeout) {
        running.awaitLeader(connectTimeout);
        own(() -> deleteFunctions(running));
        try (AdminSession session = AdminSession.connect(running.handle(), connectTimeout)) {
            session.setTenant(TENANT, CONCURRENCY);
            // Tiny sandboxes evict none of the cluster's own.
            functions()
                    .forEach(
                            function -> session.createFunction(function.with(s -> s.memoryMb = 1)));
        }
        final BackgroundLoad load =
                startLoad(new ClientLoadTarget(running.handle(), connectTimeout, DEADLINE));
        try {
            warmUp(load);
            final long firstTerm = running.newestTerm();
            final PlannedRounds planned = new PlannedRounds(settings, this, running, load, gap);
            runRounds(planned::round);
            stayCalm(load, running::newestTerm, () -> {});
            final int open = load.stop();
            final boolean areEqual =
                    planned.haveOneState() && rounds.stream().allMatch(FailoverRound::digestsEqual);
            return new FailoverReport(
                    settings,
                    List.copyOf(rounds),
                    tally,
                    placement,
                    open,
                    new Soundness(0, areEqual, null),
                    0,
                    running.newestTerm() - firstTerm - causedElections(),
                    TimeUnit.NANOSECONDS.toMillis(calmGapNs),
                    series,
                    false);
        } finally {
            progress.clear();
        }
    }

    private static void deleteFunctions(final ClusterNodes running) {
        try (AdminSession session = AdminSession.connect(running.handle())) {
            functions().stream()
                    .filter(function -> session.findFunction(TENANT, function.name()) != null)
                    .forEach(function -> session.deleteFunction(TENANT, function.name()));
        }
    }

    private static List<FunctionSettings> functions() {
        return IntStream.range(0, FUNCTIONS)
                .mapToObj(
                        i ->
                                synthetic(
                                        TENANT,
                                        "failover-" + i,
                                        TIMEOUT,
                                        FunctionSettings.NONE_RESERVED,
                                        CONCURRENCY))
                .toList();
    }

    private BackgroundLoad startLoad(final ClientLoadTarget target) {
        functions().forEach(function -> target.function(TENANT, function.name()));
        return own(
                new BackgroundLoad(
                        OpenEndedRate.steady(
                                settings.ratePerSecond(), FUNCTIONS, RUN_TIME.toNanos()),
                        target,
                        DEADLINE,
                        tally.andThen(settings.countsResults() ? gap::acceptResult : gap)
                                .andThen(series)
                                .andThen(this::recordPlacement)));
    }

    private void warmUp(final BackgroundLoad load) {
        load.awaitFlowing(WARM_UP, LIMIT);
        warmNs = System.nanoTime();
    }

    private void recordPlacement(final LoadCall call) {
        if (warmNs != null && call.isPlaced() && call.startNs() - warmNs >= 0) {
            placement.record(call.placedNs() - call.startNs());
        }
    }

    private void runRounds(final IntFunction<FailoverRound> round) {
        while (rounds.size() < settings.strikes()) {
            runRound(round);
        }
    }

    private FailoverRound runRound(final IntFunction<FailoverRound> round) {
        final int number = rounds.size() + 1;
        final FailoverRound result = round.apply(number);
        rounds.add(result);
        // Snapshots limit how much log a restarted node must replay.
        if (settings.snapshotEvery() > 0 && number % settings.snapshotEvery() == 0) {
            step("round %d: took a snapshot in %d ms", number, takeSnapshot());
        }
        gap.forgetBefore(System.nanoTime() - GAP_OF_CALM_NS);
        return result;
    }

    /** Returns the number of elections that the injected faults caused. */
    private long causedElections() {
        return rounds.stream().filter(FailoverRound::hasElection).count();
    }

    private void stayCalm(
            final BackgroundLoad load, final LongSupplier elections, final Runnable check) {
        final long startNs = System.nanoTime();
        final long terms = elections.getAsLong();
        long fromNs = startNs;
        while (fromNs - startNs < settings.calm().toNanos()) {
            pass(Duration.ofSeconds(1));
            load.failIfBroken();
            check.run();
            final long nowNs = System.nanoTime();
            calmGapNs = Math.max(calmGapNs, gap.longestNs(fromNs, nowNs));
            gap.forgetBefore(fromNs - GAP_OF_CALM_NS);
            fromNs = nowNs;
            if (progress.isDue(nowNs)) {
                progress.update(
                        nowNs,
                        String.format(
                                Locale.ROOT,
                                "no faults: %d of %d s  sent %d  in flight %d  elections %d"
                                        + "  longest gap %d ms",
                                TimeUnit.NANOSECONDS.toSeconds(nowNs - startNs),
                                settings.calm().toSeconds(),
                                load.sent(),
                                load.open(),
                                elections.getAsLong() - terms,
                                TimeUnit.NANOSECONDS.toMillis(calmGapNs)));
            }
        }
    }
}
