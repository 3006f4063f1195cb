package io.berth.proof.soak;

import io.berth.aws.FunctionName;
import io.berth.catalog.Change;
import io.berth.client.FunctionSettings;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.history.HistoryReport;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.LogPurge;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.failover.ElectionTimer;
import io.berth.proof.failover.FailoverRound;
import io.berth.proof.failover.FailoverRounds;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.Soundness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.PlacementGap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Triggers the scheduled failovers and snapshots of a local cluster during a soak test. Does
 * nothing for a remote cluster. Not thread safe.
 */
final class SoakMaintenance {
    private static final Duration TURN = Duration.ofMillis(100);
    private static final Duration STALL = Duration.ofMillis(500);
    private static final Duration PURGE_LIMIT = Duration.ofSeconds(30);

    /** The usual maximum duration of a failover round. No round starts this close to the end. */
    private static final long ROOM_FOR_A_ROUND_NS = TimeUnit.SECONDS.toNanos(45);

    private static final long KEPT_GAPS_NS = TimeUnit.SECONDS.toNanos(5);

    private final SoakSettings settings;
    private final Harness harness;
    private final BackgroundLoad load;
    private final PlacementGap gap;
    private final ElectionTimer elections;
    private final List<FailoverRound> rounds = new ArrayList<>();
    private int snapshots;
    private long purgedSegments;

    /**
     * @param gap receives the load's finished calls, or is null if no failovers are planned.
     * @param elections null for a remote cluster.
     */
    SoakMaintenance(
            final SoakSettings settings,
            final Harness harness,
            final BackgroundLoad load,
            final PlacementGap gap,
            final ElectionTimer elections) {
        this.settings = settings;
        this.harness = harness;
        this.load = load;
        this.gap = gap;
        this.elections = elections;
    }

    /**
     * The failovers and snapshots of a soak test, and the cluster's final state.
     *
     * @param purgedSegments the number of deleted Raft log segment files.
     * @param elections the number of elections observed, or -1 if unknown.
     * @param soundness the checks of the cluster after every failover and at the end.
     */
    record End(
            List<FailoverRound> rounds,
            int snapshots,
            long purgedSegments,
            long elections,
            Soundness soundness) {
        /** Returns the number of elections that no injected fault explains, or -1 if unknown. */
        long unexplainedElections() {
            return elections < 0
                    ? elections
                    : elections - rounds.stream().filter(FailoverRound::hasElection).count();
        }
    }

    /** Runs failovers and snapshots as they become due, until the load has finished. */
    void untilOver(final SoakReporter reporter, final List<FunctionSettings> functions) {
        final FailoverRounds strike =
                gap == null
                        ? null
                        : new FailoverRounds(
                                settings.maintenance().strike(), harness, load, gap, elections);
        final long startNs = load.startNs() + settings.warmUp().toNanos();
        final long endNs = startNs + settings.length().toNanos();
        long strikes = 1;
        long shots = 1;
        int deployments = 0;
        int stalls = 0;
        while (!load.isOver()) {
            harness.failIfClosed();
            reporter.failIfBroken();
            final long nowNs = System.nanoTime();
            if (gap != null) {
                gap.forgetBefore(nowNs - KEPT_GAPS_NS);
            }
            if (isDue(settings.maintenance().strikeEvery(), strikes, startNs, nowNs)
                    && endNs - nowNs > ROOM_FOR_A_ROUND_NS) {
                strikes++;
                rounds.add(strike.round(rounds.size() + 1));
            } else if (isDue(settings.maintenance().snapshotEvery(), shots, startNs, nowNs)
                    && endNs - nowNs > 0) {
                shots++;
                snapshot();
            } else if (isDue(settings.maintenance().deployEvery(), deployments + 1, startNs, nowNs)
                    && endNs - nowNs > 0) {
                deploy(functions.get(deployments % functions.size()), ++deployments);
            } else if (isDue(settings.maintenance().stallEvery(), stalls + 1, startNs, nowNs)
                    && endNs - nowNs > 0) {
                stall(stalls++);
            }
            Await.until(TURN, load::isOver);
        }
        load.failIfBroken();
    }

    private static boolean isDue(
            final Duration every, final long number, final long startNs, final long nowNs) {
        return !every.isZero() && nowNs - startNs >= number * every.toNanos();
    }

    /** Changes the function's timeout, which replaces its sandboxes as new code does. */
    private void deploy(final FunctionSettings function, final int number) {
        final AdminSession cell = harness.newOperator();
        final long startNs = System.nanoTime();
        final Change change =
                new Change.Deploy(
                        function.with(s -> s.timeoutNs += TimeUnit.MILLISECONDS.toNanos(number)));
        cell.catalog(line -> {})
                .change(new FunctionName(function.tenant(), function.name()), read -> change);
        harness.step("deployed %s in %d ms", function.name(), Harness.msSince(startNs));
    }

    private void stall(final int number) {
        final List<LocalProcess> processes =
                new ArrayList<>(harness.cluster().frontEnds().processes());
        processes.addAll(harness.cluster().workers());
        final LocalProcess process = processes.get(number % processes.size());
        harness.stall(process, STALL);
        harness.step("paused %s for %d ms", process.name(), STALL.toMillis());
    }

    /** Takes a snapshot and purges the log. A failure, as after a leader change, is only logged. */
    private void snapshot() {
        try {
            harness.takeSnapshot();
            final LogPurge.Purged purged = new LogPurge(harness.cluster()).purge(PURGE_LIMIT);
            snapshots++;
            purgedSegments += purged.segments();
            harness.step("snapshot %d; %s", snapshots, purged.toText());
        } catch (final Failure ex) {
            harness.step("snapshot failed: " + ex.getMessage());
        }
    }

    /** Checks the cluster after the load. {@code history} is null if none was recorded. */
    End end(final HistoryReport history) {
        if (elections == null) {
            return new End(List.of(), 0, 0, -1, new Soundness(0, null, history));
        }
        final LocalCluster cluster = harness.cluster();
        Boolean equal = rounds.stream().allMatch(FailoverRound::digestsEqual);
        if (cluster.nodes().stream().allMatch(LocalProcess::isRunning)) {
            equal &= harness.haveOneState();
        } else if (rounds.isEmpty()) {
            // A node was stopped from outside the test, so the digests cannot be compared.
            equal = null;
        }
        return new End(
                List.copyOf(rounds),
                snapshots,
                purgedSegments,
                elections.terms(),
                new Soundness(cluster.sumOfWorkers("berth-worker-double-granted"), equal, history));
    }
}
