package io.berth.proof.outage;

import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SandboxCount;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.outage.EchoFunctions.Access;
import io.berth.proof.process.ProcessFunctions;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;

/** Takes all nodes away while two front ends serve Python functions. */
public final class OutageDrill {
    public static final String NAME = "outage";
    public static final int FUNCTIONS = 20;
    public static final int SECONDS = 240;

    private static final int FRONT_ENDS = 2;
    private static final Duration RAREST = Duration.ofMinutes(1);
    private static final Duration BASELINE = Duration.ofSeconds(30);

    /** Short enough for every function to be called during a restart. */
    private static final Duration RAREST_IN_RESTART = Duration.ofSeconds(2);

    /** After this time without a leader, a front end no longer lets calls wait for one. */
    private static final Duration NOTICED = Duration.ofSeconds(8);

    /** A front end's begin timeout, and a margin. */
    private static final Duration BEGIN_LIMIT = Duration.ofSeconds(27);

    private static final Duration AT_ONCE = Duration.ofSeconds(1);

    /** A new leader shows workers as active until they have been silent for this long. */
    private static final Duration SILENCE = Duration.ofMillis(2_600);

    private final DrillContext ctx;
    private final LocalCluster cluster;
    private final List<URI> frontEnds;
    private final List<Endpoint> warm = new ArrayList<>();
    private final Endpoint cold;
    private final FrontEndTraffic traffic;

    private OutageDrill(final DrillContext ctx, final int nodes, final int functions) {
        this.ctx = ctx;
        // Front ends record no history, so the workers' counters must show a second run.
        cluster = ctx.start(ctx.newCluster().nodes(nodes).frontEnds(FRONT_ENDS).records(false));
        frontEnds =
                IntStream.range(0, FRONT_ENDS)
                        .mapToObj(cluster.frontEnds()::url)
                        .map(URI::create)
                        .toList();
        final EchoFunctions echoes = new EchoFunctions(ctx, frontEnds.get(0));
        for (int i = 0; i < functions; i++) {
            warm.add(echoes.deploy("echo-" + i, Access.values()[i % Access.values().length]));
        }
        cold = echoes.deploy("cold", Access.INVOKE);
        traffic = ctx.own(new FrontEndTraffic(frontEnds));
    }

    /** Returns the drill that kills all nodes. It needs at least 4 functions and 10 seconds. */
    public static Drill of(final int functions, final int seconds) {
        return new Drill(
                NAME,
                "all nodes are killed for "
                        + seconds
                        + " s: no warm call by Invoke, alias, URL or route fails",
                ProcessFunctions::missingPython,
                ctx ->
                        new OutageDrill(ctx, ctx.settings().nodes(), functions)
                                .killAll(Duration.ofSeconds(seconds)));
    }

    /** Returns the drill that restarts a cluster's only node. It needs at least 4 functions. */
    public static Drill singleNodeRestart(final int functions) {
        return new Drill(
                "single-node-restart",
                "the only node is restarted after SIGTERM and after SIGKILL: no warm call fails",
                ProcessFunctions::missingPython,
                ctx -> new OutageDrill(ctx, 1, functions).restart());
    }

    private void killAll(final Duration outage) {
        startTraffic(outage.dividedBy(FRONT_ENDS));
        final Duration baseline = Collections.min(List.of(BASELINE, outage.dividedBy(8)));
        // The first calls are slow, and would make the comparison too easy.
        ctx.pass(baseline);
        final long baselineNs = System.nanoTime();
        ctx.pass(baseline);
        awaitBookings();
        final SandboxCount sandboxes = SandboxCount.of(cluster);
        final long term = ctx.leader().term();
        final long killNs = ctx.killNodes();
        if (outage.compareTo(BEGIN_LIMIT) > 0) {
            checkColdRefused("earlyRefusalMs", frontEnds.get(0), BEGIN_LIMIT);
        }
        ctx.pass(NOTICED.minusMillis(Harness.msSince(killNs)));
        checkColdRefused("refusalMs", frontEnds.get(1), AT_ONCE);
        ctx.pass(outage.minusMillis(Harness.msSince(killNs)));
        final long restartNs = System.nanoTime();
        recover("recoveryMs", term);
        finish(sandboxes, killNs);

        final long beforeUs = traffic.latencies(baselineNs, killNs).percentileUs(99);
        final LatencySummary during = traffic.latencies(killNs, restartNs);
        ctx.measured("outageCalls", during.count());
        ctx.measured("p99BeforeUs", beforeUs);
        ctx.measured("p99OutageUs", during.percentileUs(99));
        ctx.checkTime(
                during.percentileUs(99) <= 2 * beforeUs,
                "the p99 at most doubles",
                "from %d to %d us".formatted(beforeUs, during.percentileUs(99)));
    }

    private void restart() {
        startTraffic(RAREST_IN_RESTART);
        ctx.pass(RAREST_IN_RESTART);
        final SandboxCount sandboxes = SandboxCount.of(cluster);
        final long firstNs = System.nanoTime();
        for (final Signal signal : List.of(Signal.TERM, Signal.KILL)) {
            awaitBookings();
            final long term = ctx.leader().term();
            ctx.step("SIG%s to the only node", signal.name());
            ctx.strike(signal, cluster.node(0));
            ctx.await("the node to exit", () -> !cluster.node(0).isRunning());
            recover(signal.name().toLowerCase(Locale.ROOT) + "RecoveryMs", term);
        }
        finish(sandboxes, firstNs);
    }

    /**
     * Calls the functions at rates that fall geometrically, from a quarter of the drill's rate to
     * once a minute, but at least once in {@code longestInterval}.
     */
    private void startTraffic(final Duration longestInterval) {
        warm.forEach(traffic::callOnce);
        if (!traffic.failedCalls.isEmpty()) {
            throw new Failure("a first call failed: " + traffic.failedCalls.peek());
        }
        awaitBookings();
        ctx.step("both front ends have booked %d functions", warm.size());
        final double shortestNs = 4e9 / ctx.settings().ratePerSecond();
        final double factor = Math.pow(RAREST.toNanos() / shortestNs, 1.0 / (warm.size() - 1));
        final Random random = new Random(ctx.settings().seed());
        for (int i = 0; i < warm.size(); i++) {
            final long intervalNs =
                    Math.min(longestInterval.toNanos(), (long) (shortestNs * Math.pow(factor, i)));
            traffic.callEvery(warm.get(i), intervalNs, random.nextLong(intervalNs));
        }
        traffic.probeReadiness();
    }

    private void awaitBookings() {
        ctx.awaitBookings(EchoFunctions.TENANT, warm.size(), FRONT_ENDS);
    }

    private void checkColdRefused(final String key, final URI frontEnd, final Duration limit) {
        final long startNs = System.nanoTime();
        final Endpoint.Reply reply = cold.post(frontEnd, "", "{\"body\":\"\"}");
        final long ms = Harness.msSince(startNs);
        ctx.measured(key, ms);
        ctx.check(
                reply.status() >= 500 && reply.body().contains("no leader"),
                "a cold function is refused with the cause",
                reply);
        ctx.checkTime(
                ms <= limit.toMillis(),
                "a cold function is refused within " + limit.toSeconds() + " s",
                ms + " ms");
    }

    private void recover(final String key, final long term) {
        ctx.step("starting the nodes; %d calls have failed so far", traffic.failedCalls.size());
        final long startNs = System.nanoTime();
        cluster.nodes().forEach(cluster::start);
        ctx.awaitLeaderAfter(term);
        ctx.newOperator();
        ctx.pass(SILENCE);
        ctx.await(
                "all workers to be active",
                () -> ctx.operator().status().workersActive() == cluster.workers().size());
        cluster.frontEnds().awaitReady();
        ctx.awaitHealthy();
        ctx.measured(key, Harness.msSince(startNs));
    }

    private void finish(final SandboxCount sandboxes, final long strikeNs) {
        // A refused call that was still queued anywhere would run before these.
        traffic.callOnce(cold);
        warm.forEach(traffic::callOnce);
        traffic.close();
        ctx.await("the last calls to finish", traffic::isOver);
        ctx.measured("calls", traffic.ended());
        ctx.measured(
                "longestCallMs", traffic.latencies(strikeNs, System.nanoTime()).maxUs() / 1_000);
        checkNone(traffic.failedCalls, "every call returns its payload");
        checkNone(traffic.failedProbes, "/ready stays 200");
        // Workers publish their counters with a delay.
        ctx.pass(AT_ONCE);
        final int results = traffic.ended() - traffic.failedCalls.size();
        final long runs = cluster.sumOfWorkers("berth-worker-begun");
        ctx.check(
                runs == results,
                "no call runs twice or after its refusal",
                runs + " runs for " + results + " results");
        ctx.checkNoneGone(sandboxes);
    }

    private void checkNone(final Queue<String> failures, final String promise) {
        ctx.check(
                failures.isEmpty(),
                promise,
                failures.size() + " failed, first " + failures.stream().limit(3).toList());
    }
}
