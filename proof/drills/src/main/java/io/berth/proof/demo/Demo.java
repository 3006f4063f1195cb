package io.berth.proof.demo;

import io.berth.client.InvokeClientContext;
import io.berth.client.WorkerInfo;
import io.berth.concurrent.Await;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.RecordedLimits;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LoadTally;
import io.berth.proof.load.PlacementGap;
import io.berth.proof.replay.PlanSchedule;
import io.berth.proof.trace.ReplayPlan;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Replays a public cloud trace on a local cluster for about a minute, kills the leader halfway, and
 * reports the outcome of every invocation. Then it takes all nodes away.
 */
public final class Demo extends Harness {
    private static final int NODES = 3;
    private static final int WORKERS = 3;
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(30);
    private static final Duration DOWN = Duration.ofSeconds(3);
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(10);
    private static final Duration SETTLE_POLL = Duration.ofMillis(100);
    private static final long GAP_WINDOW_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ReplayPlan plan;
    private final String failoverProfile;
    private final boolean kills;
    private final Path directory;
    private final PrintStream out;
    private final ProgressLine progress;
    private final Evenness evenness = new Evenness();
    private BackgroundLoad load;
    private long sampledNs;
    private long shownNs;
    private long shownBegun;

    /**
     * @param kills whether the leader is killed halfway, and all nodes at the end.
     * @param directory where logs and data are kept, or null for a temporary directory.
     */
    public Demo(
            final ReplayPlan plan,
            final String failoverProfile,
            final boolean kills,
            final Path directory,
            final PrintStream out,
            final ProgressLine progress) {
        super(progress::event);
        this.plan = plan;
        this.failoverProfile = failoverProfile;
        this.kills = kills;
        this.directory = directory;
        this.out = out;
        this.progress = progress;
    }

    public DemoReport run() {
        final int cores = ModelledCpus.cores(plan, WORKERS);
        describePlan(cores);
        start(
                newCluster()
                        .nodes(NODES)
                        .workers(WORKERS)
                        .directory(directory)
                        .workersHaveRoom()
                        .workerProperty("berth.worker.cores", Integer.toString(cores))
                        .workerProperty("berth.worker.speed", "1000")
                        .failoverProfile(failoverProfile));
        final PlanSchedule schedule = new PlanSchedule(plan);
        ModelledCpus.functions(plan).forEach(operator()::createFunction);
        RecordedLimits.inForce(cluster().history().drill(), operator());
        step("registered %d functions", plan.functions().size());
        final LoadTally tally = new LoadTally();
        final PlacementGap gap = new PlacementGap();
        final ClientLoadTarget target = connect(CALL_DEADLINE, "", List.of());
        plan.functions().forEach(function -> target.function(function.tenant(), function.name()));
        final CallProbes probes = own(new CallProbes(this));
        final CallLog calls = new CallLog();
        load =
                own(
                        new BackgroundLoad(
                                schedule,
                                target,
                                CALL_DEADLINE,
                                tally.andThen(gap).andThen(calls)));
        final long startNs = load.startNs();
        sampledNs = startNs;
        final Long killNs = replay(probes);
        final ProbeReport probed = probes.finish(killNs);
        probes.close();

        // The next part warms its functions while the replay's longest calls finish.
        final DemoOutage next =
                kills && new InvokeClientContext().bookings() ? new DemoOutage(this) : null;
        if (next != null) {
            // The nodes then restart from a snapshot and the log after it, as in production.
            takeSnapshot();
        }
        awaitLastCalls();
        final long gapNs = killNs == null ? 0 : gap.longestNs(killNs, killNs + GAP_WINDOW_NS);
        final OutageReport outage = next == null ? OutageReport.NONE : next.run();
        return new DemoReport(
                plan.size(),
                tally,
                kills ? 1 : 0,
                TimeUnit.NANOSECONDS.toMillis(gapNs),
                judge(true),
                NODES,
                WORKERS,
                evenness,
                outage,
                probed,
                ColdStarts.of(calls, startNs));
    }

    /** Waits for the last arrival. Returns when the leader was killed, or null if it was not. */
    private Long replay(final CallProbes probes) {
        try {
            awaitLoad("half of the load", () -> isPast(load.startNs() + plan.lengthNs() / 2));
            final Long killNs = kills ? killLeader() : null;
            probes.beginCalm();
            awaitLoad("the last arrival", () -> isPast(load.startNs() + plan.lengthNs()));
            // A short replay may be over before the killed node has returned.
            await("enough calm samples", probes::hasSamples);
            return killNs;
        } finally {
            progress.clear();
        }
    }

    private void awaitLastCalls() {
        try {
            awaitLoad("the end of the load", load::isOver);
        } finally {
            progress.clear();
        }
        load.failIfBroken();
        // The workers' reports of the last calls reach the log a moment after the results arrive.
        Await.until(SETTLE_LIMIT, SETTLE_POLL, () -> isClosed() || unfinished() == 0);
        step(
                "the replay has finished; the cluster still holds %d of its invocations, after %d Raft log entries",
                unfinished(), operator().status().entries());
    }

    private long unfinished() {
        return operator().listInvocations().stream()
                .filter(call -> !call.tenant().equals(DemoOutage.TENANT))
                .count();
    }

    private void awaitLoad(final String what, final BooleanSupplier condition) {
        await(
                LIMIT.plusNanos(plan.lengthNs()),
                () -> what,
                () -> {
                    sampleLoad();
                    return condition.getAsBoolean();
                });
    }

    /** Samples worker load. Not called during failover, where the query would skew the timing. */
    private void sampleLoad() {
        if (isPast(sampledNs + SAMPLE_NS) && !isPast(load.startNs() + plan.lengthNs())) {
            sampledNs = System.nanoTime();
            evenness.add(
                    operator().listWorkers().stream()
                            .filter(worker -> worker.cpu() != null)
                            .collect(
                                    Collectors.toMap(
                                            WorkerInfo::name,
                                            WorkerInfo::cpu,
                                            (one, other) -> other)));
        }
    }

    private static boolean isPast(final long momentNs) {
        return System.nanoTime() - momentNs >= 0;
    }

    private void describePlan(final int cores) {
        final int factor = plan.settings().factor();
        out.printf(
                "replaying %d minutes of the 2019 Azure Functions trace, from minute %d, at %d times its speed:%n",
                plan.settings().minutes(), plan.settings().fromMinute(), factor);
        out.printf(
                "  %d calls of %d synthetic functions in %d s, on workers with %d simulated cores each; seed %d%n",
                plan.size(),
                plan.functions().size(),
                TimeUnit.NANOSECONDS.toSeconds(plan.lengthNs()),
                cores,
                plan.settings().seed());
    }

    /** Kills the leader, restarts it after the election, and returns the time of the kill. */
    private long killLeader() {
        final NodeView former = leader();
        final long killNs = strike(Signal.KILL, cluster().node(former.node()));
        step("killed node %d, the leader of term %d, with SIGKILL", former.node(), former.term());
        final int next = awaitLeaderAfter(former.term());
        final long seenMs = msSince(killNs);
        step(
                "node %d is the new leader (term %d), detected %d ms after the kill",
                next, cluster().view(next).term(), seenMs);
        final long againNs = System.nanoTime() + DOWN.toNanos();
        await("the node's planned downtime", () -> isPast(againNs));
        step("restarted node %d", former.node());
        final long catchUpMs = startAgain(former.node());
        step(
                "node %d caught up with the Raft log in %d ms and is now a %s",
                former.node(),
                catchUpMs,
                cluster().view(former.node()).role().toLowerCase(Locale.ROOT));
        return killNs;
    }

    @Override
    protected void whileWaiting() {
        final long nowNs = System.nanoTime();
        if (load == null || load.isOver() || !progress.isDue(nowNs)) {
            return;
        }
        final long begun = cluster().sumOfWorkers("berth-worker-begun");
        final long perSecond =
                shownNs == 0
                        ? 0
                        : (begun - shownBegun) * 1_000_000_000L / Math.max(1, nowNs - shownNs);
        final OptionalInt leader = cluster().leader();
        shownNs = nowNs;
        shownBegun = begun;
        progress.update(
                nowNs,
                String.format(
                        Locale.ROOT,
                        "%3d s  sent %d of %d  placed/s %d  in flight %d  waiting %d  leader %s",
                        TimeUnit.NANOSECONDS.toSeconds(nowNs - load.startNs()),
                        load.sent(),
                        plan.size(),
                        Math.max(0, perSecond),
                        load.open(),
                        Math.max(0, load.open() - cluster().sumOfWorkers("berth-worker-running")),
                        leader.isPresent() ? "node " + leader.getAsInt() : "none"));
    }
}
