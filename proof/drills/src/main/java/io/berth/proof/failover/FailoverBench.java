package io.berth.proof.failover;

import io.berth.client.FunctionSettings;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SandboxCount;
import io.berth.proof.harness.Soundness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.LoadTally;
import io.berth.proof.load.OpenEndedRate;
import io.berth.proof.load.PlacementGap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Kills or pauses one node after another under open-loop load, and measures the effect on clients
 * and whether any call is lost.
 */
public final class FailoverBench extends Harness {
    private static final String TENANT = "failover";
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
    private long calmGapNs;

    public FailoverBench(final FailoverSettings settings, final ProgressLine progress) {
        super(progress::event);
        this.settings = settings;
        this.progress = progress;
    }

    public FailoverReport run() {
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
        start(context);
        supervise();
        final BackgroundLoad load = startLoad();
        load.awaitFlowing(WARM_UP, LIMIT);
        final SandboxCount sandboxes = SandboxCount.of(cluster());
        try (ElectionTimer watch = new ElectionTimer(cluster()).start()) {
            final long explained = strikeRounds(load, watch);
            stayCalm(load, watch);
            final int open = load.stop();
            final Soundness end = judge(awaitQuiet(SETTLE_LIMIT));
            return new FailoverReport(
                    settings,
                    List.copyOf(rounds),
                    tally,
                    open,
                    new Soundness(
                            end.doubleGranted(),
                            end.digestsEqual()
                                    && rounds.stream().allMatch(FailoverRound::digestsEqual),
                            end.history()),
                    sandboxes.gone(),
                    watch.terms() - explained,
                    TimeUnit.NANOSECONDS.toMillis(calmGapNs),
                    series);
        } finally {
            progress.clear();
        }
    }

    private BackgroundLoad startLoad() {
        setTenant(TENANT, CONCURRENCY);
        final List<String> functions =
                IntStream.range(0, FUNCTIONS).mapToObj(i -> "failover-" + i).toList();
        functions.forEach(
                name ->
                        createFunction(
                                synthetic(
                                        TENANT,
                                        name,
                                        TIMEOUT,
                                        FunctionSettings.NONE_RESERVED,
                                        CONCURRENCY)));
        return own(
                new BackgroundLoad(
                        OpenEndedRate.steady(
                                settings.ratePerSecond(), FUNCTIONS, RUN_TIME.toNanos()),
                        connect(DEADLINE, TENANT, functions),
                        DEADLINE,
                        tally.andThen(settings.countsResults() ? gap::acceptResult : gap)
                                .andThen(series)));
    }

    /** Runs the rounds, and returns the number of elections that the injected faults caused. */
    private long strikeRounds(final BackgroundLoad load, final ElectionTimer watch) {
        final FailoverRounds strikes = new FailoverRounds(settings, this, load, gap, watch);
        for (int i = 1; i <= settings.strikes(); i++) {
            rounds.add(strikes.round(i));
            // Snapshots limit how much log a restarted node must replay.
            if (settings.snapshotEvery() > 0 && i % settings.snapshotEvery() == 0) {
                step("round %d: took a snapshot in %d ms", i, takeSnapshot());
            }
            gap.forgetBefore(System.nanoTime() - GAP_OF_CALM_NS);
        }
        return rounds.stream().filter(FailoverRound::hasElection).count();
    }

    private void stayCalm(final BackgroundLoad load, final ElectionTimer watch) {
        final long startNs = System.nanoTime();
        final long terms = watch.terms();
        long fromNs = startNs;
        while (fromNs - startNs < settings.calm().toNanos()) {
            pass(Duration.ofSeconds(1));
            load.failIfBroken();
            cluster().failIfEnded(cluster().processes().toList());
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
                                watch.terms() - terms,
                                TimeUnit.NANOSECONDS.toMillis(calmGapNs)));
            }
        }
    }
}
