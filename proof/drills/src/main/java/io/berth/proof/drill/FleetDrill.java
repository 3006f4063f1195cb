package io.berth.proof.drill;

import io.berth.client.WorkerInfo;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SyntheticFleet;
import io.berth.schemas.protocol.WorkerState;
import io.berth.transport.DriverDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Compares the cost of calls in a large fleet with that in a small one. It then takes the leader,
 * the quorum and all nodes from the large one.
 */
public final class FleetDrill {
    public static final String NAME = "fleet";

    /** The default size, which a laptop can host with the default lease. */
    public static final int WORKERS = 240;

    /** The default times without a quorum, in seconds. */
    public static final List<Integer> GAPS = List.of(4, 15, 60);

    private static final long LEASE_MARGIN_MS = 100;
    private static final long BACK_MS = 5_000;
    private static final long BACK_WITHOUT_SESSIONS_MS = 15_000;
    private static final long OPERATOR_MS = 3_000;
    private static final int MAX_LOGINS = 2;

    /** The time added to these limits for each worker, which needs new links to restarted nodes. */
    private static final long HANDSHAKE_MS = 50;

    private static final String FUNCTION = "web";
    private static final int FRONT_ENDS = 2;
    private static final int TENANT_CONCURRENCY = 10_000;

    /** The size of the fleet with which the whole is compared. */
    private static final int FEW_WORKERS = 3;

    /**
     * Calls of each function that let the front end's compilers settle, at the drill's full size.
     */
    private static final int FIRST_WARM_UP_ROUNDS = 30;

    /** Calls of each function that open the link to its worker and book its sandbox. */
    private static final int LINK_ROUNDS = 3;

    private static final double MAX_RATIO = 1.5;
    private static final long MAX_REST_PERMILLE = 10;
    private static final int MAX_WORKERS_PER_CORE = 250;
    private static final int LONG_LEASE_S = 25;
    private static final int CROWDED_PAUSE_S = 10;

    /** The handshakes of each caller with every worker would starve the workers of a crowd. */
    private static final int CALLED_IN_A_CROWD = 20;

    /** A start takes four handshakes, of which a small machine must compute both sides. */
    private static final Duration START_OF_A_WORKER = Duration.ofMillis(500);

    /** The warm calls reach each worker about once in a measurement. */
    private static final Duration WINDOW_PER_WORKER = Duration.ofMillis(10);

    /** An installed node has both compilers, and only the second one is fast at cryptography. */
    private static final String BOTH_COMPILERS = "-XX:TieredStopAtLevel=4";

    private static final int HTTP_CALLS = 50;

    private static final long GAP_WINDOW_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long LOOK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private FleetDrill() {}

    /** Returns the drill with this many workers, at most {@link SyntheticFleet#MAX_WORKERS}. */
    public static Drill of(final int workers, final List<Integer> gaps) {
        return new Drill(
                NAME,
                "loss of the leader, the quorum and all nodes, with "
                        + workers
                        + " synthetic workers and two front ends: no warm call fails, no worker or sandbox is lost",
                ctx -> run(ctx, workers, gaps));
    }

    private static void run(final DrillContext ctx, final int workers, final List<Integer> gaps) {
        ctx.own((AutoCloseable) DriverDirectory::clearAbandoned);
        ctx.links(true);
        if (isCrowded(workers)) {
            ctx.step(
                    "left out with more than %d workers for each core: the default lease and timeouts, calls to every worker and their cost, the limits on times, the loss of the quorum, and the restart of all nodes",
                    MAX_WORKERS_PER_CORE);
            ctx.leaveOutTimes();
        }
        final LocalCluster cluster = ctx.start(clusterFor(ctx, workers));
        ctx.setTenant("default", TENANT_CONCURRENCY);
        final SyntheticFleet fleet = new SyntheticFleet(cluster);
        final FleetLoad.Figures few = isCrowded(workers) ? null : measureFew(ctx, fleet, workers);

        final long startNs = System.nanoTime();
        fleet.growTo(workers);
        final Set<Long> before = awaitActive(ctx, fleet);
        ctx.step("%d workers have registered in %d ms", workers, Harness.msSince(startNs));
        final FleetLoad load =
                new FleetLoad(ctx, fleet, few == null ? CALLED_IN_A_CROWD : workers, LINK_ROUNDS);
        if (few != null) {
            ctx.step("measuring with %d workers", workers);
            compare(ctx, load.measure(windowFor(workers)), few);
        }

        ctx.createFunction(Harness.provisioned("default", FUNCTION, 1));
        final List<WarmCalls> callers =
                List.of(
                        load.warm(),
                        ctx.own(new WarmCalls(cluster.frontEnds().url(1), List.of(FUNCTION), 0)));
        final int killed = killLeader(ctx, fleet, load.logged(), callers);
        checkNothingLost(ctx, fleet, before, callers);
        ctx.step("the fleet has lost nothing");
        if (isCrowded(workers)) {
            // The handshakes of the returning node would starve the workers on this machine.
            callers.forEach(WarmCalls::close);
            ctx.checkAllRan(load.logged());
            ctx.startAgain(killed);
            return;
        }
        ctx.startAgain(killed);
        ctx.checkAllRan(load.logged());

        // Calls that need a leader fail in a long gap, but they keep the pressure on its successor.
        final DrillLoad pressure = ctx.loggedLoad(ctx.shape());
        gaps.forEach(seconds -> loseQuorum(ctx, fleet, seconds));
        restartAll(ctx, fleet);
        pressure.stop();
        callers.forEach(WarmCalls::close);
        checkNothingLost(ctx, fleet, before, callers);
    }

    private static FleetLoad.Figures measureFew(
            final DrillContext ctx, final SyntheticFleet fleet, final int workers) {
        fleet.growTo(Math.min(FEW_WORKERS, workers));
        awaitActive(ctx, fleet);
        final FleetLoad load = new FleetLoad(ctx, fleet, workers, FIRST_WARM_UP_ROUNDS);
        ctx.step("measuring with %d workers", fleet.size());
        final FleetLoad.Figures figures = load.measure(windowFor(workers));
        load.stop();
        return figures;
    }

    private static Duration windowFor(final int workers) {
        return WINDOW_PER_WORKER.multipliedBy(workers).plusSeconds(2);
    }

    /** Returns whether this machine lacks the CPUs to stand in for so many hosts at once. */
    private static boolean isCrowded(final int workers) {
        return workers > MAX_WORKERS_PER_CORE * Runtime.getRuntime().availableProcessors();
    }

    /** Processes that wait for a shared CPU would miss the default lease and timeouts. */
    private static LocalClusterContext clusterFor(final DrillContext ctx, final int workers) {
        final LocalClusterContext cluster =
                ctx.newCluster()
                        .workers(0)
                        .frontEnds(FRONT_ENDS)
                        .records(false)
                        .nodeJvmOption(BOTH_COMPILERS);
        if (isCrowded(workers)) {
            ctx.measured("leaseSeconds", LONG_LEASE_S);
            cluster.nodeProperty("berth.bench.pauses", CROWDED_PAUSE_S + "s")
                    .nodeProperty("berth.cell.lease", LONG_LEASE_S + "s")
                    .nodeProperty("berth.cell.worker.silence", LONG_LEASE_S + "s")
                    .nodeProperty("berth.cell.worker.short.grace", LONG_LEASE_S + 1 + "s");
        }
        return cluster;
    }

    /** Reports the figures of the whole fleet, each followed by that of its first workers. */
    private static void compare(
            final DrillContext ctx, final FleetLoad.Figures all, final FleetLoad.Figures few) {
        final BiConsumer<String, ToLongFunction<FleetLoad.Figures>> report =
                (name, figure) -> {
                    ctx.measured(name, figure.applyAsLong(all));
                    ctx.measured(name + "With" + FEW_WORKERS, figure.applyAsLong(few));
                };
        report.accept("decisionP50Us", FleetLoad.Figures::decisionP50Us);
        report.accept("decisionP99Us", FleetLoad.Figures::decisionP99Us);
        report.accept("frontEndCpuUsPerCall", FleetLoad.Figures::frontEndCpuUsPerCall);
        report.accept("frontEndAtRestCpuPermille", FleetLoad.Figures::frontEndAtRestCpuPermille);
        report.accept("leaderCpuPercent", FleetLoad.Figures::leaderCpuPercent);
        report.accept("followersCpuPercent", FleetLoad.Figures::followersCpuPercent);
        report.accept("workersCpuPercent", FleetLoad.Figures::workersCpuPercent);
        ctx.checkTime(
                all.frontEndAtRestCpuPermille() <= MAX_REST_PERMILLE,
                "a front end at rest uses at most 1 % of a core",
                all.frontEndAtRestCpuPermille() + " per mille");
        checkRatio(ctx, "a decision's median", all.decisionP50Us(), few.decisionP50Us());
        checkRatio(
                ctx,
                "a front end's CPU time for a call",
                all.frontEndCpuUsPerCall(),
                few.frontEndCpuUsPerCall());
    }

    private static void checkRatio(
            final DrillContext ctx, final String what, final long allUs, final long fewUs) {
        ctx.checkTime(
                allUs <= MAX_RATIO * fewUs,
                "%s is at most %s times that with %d workers"
                        .formatted(what, MAX_RATIO, FEW_WORKERS),
                allUs + " and " + fewUs + " microseconds");
    }

    /** Returns the node that it has killed. */
    private static int killLeader(
            final DrillContext ctx,
            final SyntheticFleet fleet,
            final DrillLoad load,
            final List<WarmCalls> callers) {
        if (isCrowded(fleet.size())) {
            // A candidate that waits too long for the CPU exits, and expects to be restarted.
            ctx.supervise();
        }
        awaitMoreCalls(ctx, callers);
        ctx.awaitHealthy();
        final NodeView leader = ctx.leader();
        final Map<String, Long> logins = fleet.logins();
        callers.forEach(WarmCalls::takeLongestMs);
        final long strikeNs = ctx.strike(Signal.KILL, ctx.cluster().node(leader.node()));
        ctx.step("SIGKILL to node %d, the leader", leader.node());
        ctx.step("node %d is the leader", ctx.awaitLeaderAfter(leader.term()));
        ctx.measured("electionMs", Harness.msSince(strikeNs));
        ctx.measured("workersBackMs", awaitBack(ctx, fleet, strikeNs));
        load.awaitMoreEnds(2 * ctx.settings().ratePerSecond());
        awaitMoreCalls(ctx, callers);
        ctx.measured("gapMs", load.longestGapMs(strikeNs, strikeNs + GAP_WINDOW_NS));
        ctx.measured(
                "longestHttpCallMs",
                callers.stream().mapToLong(WarmCalls::takeLongestMs).max().orElse(0));
        ctx.measured("mostLogins", mostLoginsSince(fleet, logins));
        final long elections = ctx.leader().term() - leader.term();
        ctx.measured("elections", elections);
        ctx.checkTime(elections == 1, "a killed leader causes one election", elections);
        return leader.node();
    }

    private static void loseQuorum(
            final DrillContext ctx, final SyntheticFleet fleet, final int seconds) {
        ctx.awaitHealthy();
        final NodeView leader = ctx.leader();
        final LocalProcess follower =
                ctx.cluster().node((leader.node() + 1) % ctx.settings().nodes());
        ctx.step("no quorum for %d s", seconds);
        ctx.strike(Signal.KILL, List.of(follower, ctx.cluster().node(leader.node())));
        ctx.pass(Duration.ofSeconds(seconds));
        ctx.cluster().start(follower);
        ctx.awaitLeaderAfter(leader.term());
        recover(ctx, fleet, "gap" + seconds, BACK_MS);
        ctx.startAgain(leader.node());
    }

    private static void restartAll(final DrillContext ctx, final SyntheticFleet fleet) {
        ctx.awaitHealthy();
        final long term = ctx.leader().term();
        ctx.step("SIGKILL to all nodes, whose restart closes every session");
        ctx.killNodes();
        // A node exits if its election is stuck, and expects to be restarted.
        ctx.supervise();
        ctx.cluster().nodes().forEach(ctx.cluster()::start);
        ctx.awaitLeaderAfter(term);
        recover(ctx, fleet, "restart", BACK_WITHOUT_SESSIONS_MS);
    }

    /** Measures the recovery after an election that has just ended. */
    private static void recover(
            final DrillContext ctx,
            final SyntheticFleet fleet,
            final String name,
            final long baseLimitMs) {
        final long handshakesMs = HANDSHAKE_MS * fleet.size();
        final long limitMs = baseLimitMs + handshakesMs;
        final long electedNs = System.nanoTime();
        final Map<String, Long> earlierLogins = fleet.logins();
        ctx.newOperator().status();
        final long operatorMs = Harness.msSince(electedNs);
        final long backMs = awaitBack(ctx, fleet, electedNs);
        final long logins = mostLoginsSince(fleet, earlierLogins);
        ctx.measured(name + "MostLogins", logins);
        ctx.checkTime(
                logins <= MAX_LOGINS, "no worker needs more than two logins", logins + " logins");
        ctx.measured(name + "OperatorMs", operatorMs);
        ctx.measured(name + "WorkersBackMs", backMs);
        ctx.checkTime(
                operatorMs <= OPERATOR_MS + handshakesMs,
                "an operator connects within " + (OPERATOR_MS + handshakesMs) + " ms",
                operatorMs + " ms");
        ctx.checkTime(
                backMs <= limitMs,
                "all workers are active within " + limitMs + " ms",
                backMs + " ms");
    }

    private static void checkNothingLost(
            final DrillContext ctx,
            final SyntheticFleet fleet,
            final Set<Long> ids,
            final List<WarmCalls> callers) {
        callers.forEach(caller -> caller.check(ctx));
        ctx.check(
                awaitActive(ctx, fleet).equals(ids),
                "every worker keeps its ID",
                "some workers registered again with a new ID");
        final long lost = ctx.operator().status().sandboxesLost();
        ctx.check(lost == 0, "no sandbox is lost", lost + " were lost");
    }

    /** Waits until all workers are active, and returns their ids. */
    private static Set<Long> awaitActive(final DrillContext ctx, final SyntheticFleet fleet) {
        ctx.await(
                Harness.LIMIT.plus(START_OF_A_WORKER.multipliedBy(fleet.size())),
                () -> fleet.size() + " workers to be active",
                () -> {
                    ctx.cluster().failIfEnded(fleet.processes());
                    if (ctx.operator().status().workersActive() == fleet.size()) {
                        return true;
                    }
                    // Poll slowly, because each query goes through the log that the drill measures.
                    LockSupport.parkNanos(LOOK_AGAIN_NS);
                    return false;
                });
        return active(ctx);
    }

    private static Set<Long> active(final DrillContext ctx) {
        return ctx.operator().listWorkers().stream()
                .filter(worker -> worker.state() == WorkerState.ACTIVE)
                .map(WorkerInfo::workerId)
                .collect(Collectors.toSet());
    }

    private static void awaitMoreCalls(final DrillContext ctx, final List<WarmCalls> callers) {
        for (final WarmCalls caller : callers) {
            final long wanted = caller.ended() + HTTP_CALLS;
            ctx.await("calls over HTTP to finish", () -> caller.ended() >= wanted);
        }
    }

    /**
     * Waits until all workers have reached a new leader, and returns the milliseconds from then.
     */
    private static long awaitBack(
            final DrillContext ctx, final SyntheticFleet fleet, final long fromNs) {
        ctx.operator().status();
        // A new leader shows workers as active until they have been silent for a lease.
        final long respondedMs = Harness.msSince(fromNs);
        long backMs = respondedMs;
        final long leaseMs =
                TimeUnit.NANOSECONDS.toMillis(ctx.operator().policy().lease().shortestNs());
        boolean isCertain = false;
        while (!isCertain) {
            isCertain = Harness.msSince(fromNs) > respondedMs + leaseMs + LEASE_MARGIN_MS;
            if (ctx.operator().status().workersActive() < fleet.size()) {
                awaitActive(ctx, fleet);
                backMs = Harness.msSince(fromNs);
            }
            LockSupport.parkNanos(LOOK_AGAIN_NS);
        }
        return backMs;
    }

    private static long mostLoginsSince(
            final SyntheticFleet fleet, final Map<String, Long> before) {
        return fleet.logins().entrySet().stream()
                .mapToLong(worker -> worker.getValue() - before.getOrDefault(worker.getKey(), 0L))
                .max()
                .orElse(0);
    }
}
