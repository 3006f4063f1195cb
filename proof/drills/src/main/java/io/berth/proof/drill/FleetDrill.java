package io.berth.proof.drill;

import io.berth.client.WorkerInfo;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SyntheticFleet;
import io.berth.schemas.protocol.WorkerState;
import io.berth.transport.DriverDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Takes the leader, the quorum and then all nodes from a cluster whose sessions are nearly all
 * taken by workers.
 */
public final class FleetDrill {
    public static final String NAME = "fleet";

    /** The default times without a quorum, in seconds. */
    public static final List<Integer> GAPS = List.of(4, 15, 60);

    private static final long SILENCE_MS = 2_600;
    private static final long BACK_MS = 5_000;
    private static final long BACK_WITHOUT_SESSIONS_MS = 15_000;
    private static final long OPERATOR_MS = 3_000;
    private static final int MAX_LOGINS = 2;

    private static final String FUNCTION = "web";
    private static final int FRONT_ENDS = 2;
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
        final LocalCluster cluster =
                ctx.start(ctx.newCluster().workers(0).frontEnds(FRONT_ENDS).records(false));
        final LocalProcess fleet = SyntheticFleet.start(cluster, workers);
        final Set<Long> before = awaitActive(ctx, fleet, workers);
        ctx.step("%d workers are registered", workers);
        ctx.createFunction(Harness.provisioned("default", FUNCTION, workers));
        ctx.await(
                "a sandbox for each worker",
                () -> ctx.operator().status().sandboxesIdle() >= workers);
        final List<HttpLoad> callers =
                IntStream.range(0, FRONT_ENDS)
                        .mapToObj(i -> ctx.own(new HttpLoad(cluster.frontEnds().url(i))))
                        .toList();
        final int rate = ctx.settings().ratePerSecond();
        final DrillLoad load = ctx.loggedLoad(ctx.shape().withRate(rate));
        load.awaitMoreEnds(3 * rate);
        awaitMoreCalls(ctx, callers);
        ctx.awaitHealthy();

        final NodeView leader = ctx.leader();
        callers.forEach(caller -> caller.longestNs.set(0));
        final long strikeNs = ctx.strike(Signal.KILL, cluster.node(leader.node()));
        ctx.step("SIGKILL to node %d, the leader", leader.node());
        ctx.step("node %d is the leader", ctx.awaitLeaderAfter(leader.term()));
        ctx.measured("electionMs", Harness.msSince(strikeNs));
        awaitActive(ctx, fleet, workers);
        ctx.measured("workersBackMs", Harness.msSince(strikeNs));
        load.awaitMoreEnds(2 * rate);
        awaitMoreCalls(ctx, callers);
        ctx.measured("gapMs", load.longestGapMs(strikeNs, strikeNs + GAP_WINDOW_NS));
        ctx.measured(
                "longestHttpCallMs",
                TimeUnit.NANOSECONDS.toMillis(
                        callers.stream()
                                .mapToLong(caller -> caller.longestNs.get())
                                .max()
                                .orElse(0)));
        ctx.measured("elections", ctx.leader().term() - leader.term());

        ctx.startAgain(leader.node());
        ctx.checkAllRan(load);
        // Calls that need a leader fail in a long gap, but they keep the pressure on its successor.
        final DrillLoad pressure = ctx.loggedLoad(ctx.shape());
        gaps.forEach(seconds -> loseQuorum(ctx, fleet, workers, seconds));
        restartAll(ctx, fleet, workers);
        pressure.stop();
        checkNothingLost(ctx, callers, awaitActive(ctx, fleet, workers).equals(before));
    }

    private static void loseQuorum(
            final DrillContext ctx,
            final LocalProcess fleet,
            final int workers,
            final int seconds) {
        ctx.awaitHealthy();
        final NodeView leader = ctx.leader();
        final LocalProcess follower =
                ctx.cluster().node((leader.node() + 1) % ctx.settings().nodes());
        ctx.step("no quorum for %d s", seconds);
        ctx.strike(Signal.KILL, List.of(follower, ctx.cluster().node(leader.node())));
        ctx.pass(Duration.ofSeconds(seconds));
        ctx.cluster().start(follower);
        ctx.awaitLeaderAfter(leader.term());
        recover(ctx, fleet, workers, "gap" + seconds, BACK_MS);
        ctx.startAgain(leader.node());
    }

    private static void restartAll(
            final DrillContext ctx, final LocalProcess fleet, final int workers) {
        ctx.awaitHealthy();
        final long term = ctx.leader().term();
        ctx.step("SIGKILL to all nodes, whose restart closes every session");
        ctx.killNodes();
        // A node exits if its election is stuck, and expects to be restarted.
        ctx.supervise();
        ctx.cluster().nodes().forEach(ctx.cluster()::start);
        ctx.awaitLeaderAfter(term);
        recover(ctx, fleet, workers, "restart", BACK_WITHOUT_SESSIONS_MS);
    }

    /** Measures the recovery after an election that has just ended. */
    private static void recover(
            final DrillContext ctx,
            final LocalProcess fleet,
            final int workers,
            final String name,
            final long limitMs) {
        final long electedNs = System.nanoTime();
        final int earlierLogins = SyntheticFleet.logins(fleet).size();
        ctx.newOperator().status();
        final long operatorMs = Harness.msSince(electedNs);
        // A new leader shows workers as active until they have been silent for 2.5 s.
        long backMs = operatorMs;
        boolean isCertain = false;
        while (!isCertain) {
            isCertain = Harness.msSince(electedNs) > operatorMs + SILENCE_MS;
            if (ctx.operator().status().workersActive() < workers) {
                awaitActive(ctx, fleet, workers);
                backMs = Harness.msSince(electedNs);
            }
            LockSupport.parkNanos(LOOK_AGAIN_NS);
        }
        final long logins =
                SyntheticFleet.logins(fleet).stream()
                        .skip(earlierLogins)
                        .collect(Collectors.groupingBy(worker -> worker, Collectors.counting()))
                        .values()
                        .stream()
                        .reduce(0L, Math::max);
        ctx.measured(name + "MostLogins", logins);
        ctx.checkTime(
                logins <= MAX_LOGINS, "no worker needs more than two logins", logins + " logins");
        ctx.measured(name + "OperatorMs", operatorMs);
        ctx.measured(name + "WorkersBackMs", backMs);
        ctx.checkTime(
                operatorMs <= OPERATOR_MS, "an operator connects within 3 s", operatorMs + " ms");
        ctx.checkTime(
                backMs <= limitMs,
                "all workers are active within " + limitMs + " ms",
                backMs + " ms");
    }

    private static void checkNothingLost(
            final DrillContext ctx, final List<HttpLoad> callers, final boolean haveSameIds) {
        for (final HttpLoad caller : callers) {
            caller.close();
            ctx.check(
                    caller.failures.isEmpty(),
                    "every call over HTTP succeeds",
                    caller.failures.peek());
        }
        ctx.check(
                haveSameIds,
                "every worker keeps its ID",
                "some workers registered again with a new ID");
        final long lost = ctx.operator().status().sandboxesLost();
        ctx.check(lost == 0, "no sandbox is lost", lost + " were lost");
    }

    /** Waits until all workers are active, and returns their ids. */
    private static Set<Long> awaitActive(
            final DrillContext ctx, final LocalProcess fleet, final int workers) {
        ctx.await(
                workers + " workers to be active",
                () -> {
                    ctx.cluster().failIfEnded(List.of(fleet));
                    if (active(ctx).size() == workers) {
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

    private static void awaitMoreCalls(final DrillContext ctx, final List<HttpLoad> callers) {
        for (final HttpLoad caller : callers) {
            final long wanted = caller.ended.get() + HTTP_CALLS;
            ctx.await("calls over HTTP to finish", () -> caller.ended.get() >= wanted);
        }
    }

    /** Calls one front end, one call after the other. */
    private static final class HttpLoad implements AutoCloseable {
        private static final long PAUSE_MS = 20;

        private final ScheduledExecutorService thread =
                Executors.newSingleThreadScheduledExecutor();
        private final AtomicLong ended = new AtomicLong();
        private final AtomicLong longestNs = new AtomicLong();
        private final Queue<String> failures = new ConcurrentLinkedQueue<>();
        private final HttpCaller caller;

        HttpLoad(final String url) {
            caller = new HttpCaller(HttpCaller.invocations(url, FUNCTION));
            thread.scheduleWithFixedDelay(this::call, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
        }

        private void call() {
            final long startNs = System.nanoTime();
            try {
                caller.call();
            } catch (final Failure failure) {
                failures.add(failure.getMessage());
            }
            longestNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
            ended.incrementAndGet();
        }

        @Override
        public void close() {
            thread.shutdown();
            try {
                thread.awaitTermination(1, TimeUnit.MINUTES);
            } catch (final InterruptedException ex) {
                Thread.currentThread().interrupt();
            }
            caller.close();
        }
    }
}
