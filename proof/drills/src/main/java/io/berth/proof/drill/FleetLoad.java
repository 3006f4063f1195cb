package io.berth.proof.drill;

import io.berth.bench.latency.ThreadTimes;
import io.berth.client.FunctionSettings;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.harness.Concurrently;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SyntheticFleet;
import io.berth.proof.load.LatencySummary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The load on a fleet of one size: logged calls from a Java client, and warm calls through the
 * first front end. The warm calls go to many functions, which are spread over all workers.
 */
final class FleetLoad {
    private static final String TENANT = "default";
    private static final String LEADER = "leader";
    private static final String FOLLOWERS = "followers";
    private static final String FRONT_END = "front end";
    private static final String WORKERS = "workers";

    /** If only some workers are called, a backlog of logged calls must not spread over all. */
    private static final int LOGGED_SLOTS = 64;

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    private static final Duration SETTLING = Duration.ofSeconds(2);
    private static final Duration REST = Duration.ofSeconds(4);

    private final DrillContext ctx;
    private final SyntheticFleet fleet;
    private final List<String> functions;
    private final WarmCalls warm;
    private final DrillLoad logged;

    /** What the load costs. CPU times omit the JIT compilers, and 100 % is one core. */
    record Figures(
            long decisionP50Us,
            long decisionP99Us,
            long frontEndCpuUsPerCall,
            long frontEndAtRestCpuPermille,
            long leaderCpuPercent,
            long followersCpuPercent,
            long workersCpuPercent) {}

    /**
     * Deploys this many functions or new versions of them, starts the calls, and returns after some
     * rounds of them.
     */
    FleetLoad(
            final DrillContext ctx,
            final SyntheticFleet fleet,
            final int functionCount,
            final int warmUpRounds) {
        this.ctx = ctx;
        this.fleet = fleet;
        functions = IntStream.range(0, functionCount).mapToObj(i -> "warm-" + i).toList();
        // If there are enough workers, no two of these sandboxes fit on one.
        final boolean fillsFleet = fleet.size() == functionCount;
        final int memoryMb = fillsFleet ? SyntheticFleet.MEMORY_MB / 2 + 1 : 1;
        Concurrently.change(
                ctx.cluster(),
                functions,
                (session, name) ->
                        session.createFunction(
                                Harness.provisioned(TENANT, name, 1)
                                        .with(s -> s.memoryMb = memoryMb)));
        ctx.await(
                "a sandbox for each function",
                () -> {
                    ctx.pass(LOOK_AGAIN);
                    return ctx.operator().status().sandboxesIdle() >= functionCount
                            && ctx.operator().listWorkers().stream()
                                    .allMatch(worker -> !fillsFleet || worker.usedMb() >= memoryMb);
                });
        ctx.step("%d functions are deployed", functionCount);
        final int warmUpCalls = warmUpRounds * functionCount;
        logged =
                ctx.loggedLoad(
                        ctx.shape("of" + fleet.size()),
                        functionCount < fleet.size()
                                ? LOGGED_SLOTS
                                : FunctionSettings.NONE_RESERVED);
        warm = ctx.own(new WarmCalls(ctx.cluster().frontEnds().url(0), functions, warmUpRounds));
        ctx.await(
                Harness.LIMIT.multipliedBy(3),
                () -> "the front end to warm up",
                () -> warm.ended() > warmUpCalls);
        logged.awaitMoreEnds(2 * ctx.settings().ratePerSecond());
    }

    WarmCalls warm() {
        return warm;
    }

    DrillLoad logged() {
        return logged;
    }

    /** Watches the load for this time. */
    Figures measure(final Duration time) {
        final int leader = ctx.leader().node();
        final ThreadTimes before = threadTimes(leader);
        final long callsBefore = warm.ended();
        final long fromNs = System.nanoTime();
        ctx.pass(time);
        final long toNs = System.nanoTime();
        final long calls = Math.max(1, warm.ended() - callsBefore);
        final Map<String, ThreadTimes.Cost> costs = threadTimes(leader).since(before, 1);
        final ToDoubleFunction<String> cpuUs =
                name -> costs.getOrDefault(name, ThreadTimes.Cost.NONE).cpuUs();
        final double percentUs = TimeUnit.NANOSECONDS.toMicros(toNs - fromNs) / 100.0;
        final LatencySummary decisions = logged.tally(fromNs, toNs).decision();
        return new Figures(
                decisions.percentileUs(50),
                decisions.percentileUs(99),
                Math.round(cpuUs.applyAsDouble(FRONT_END) / calls),
                warm.pauseFor(() -> restPermille(leader)),
                Math.round(cpuUs.applyAsDouble(LEADER) / percentUs),
                Math.round(cpuUs.applyAsDouble(FOLLOWERS) / percentUs),
                Math.round(cpuUs.applyAsDouble(WORKERS) / percentUs));
    }

    /** Returns the front end's CPU time without calls, while its links to the workers are open. */
    private long restPermille(final int leader) {
        ctx.pass(SETTLING);
        final ThreadTimes before = threadTimes(leader);
        ctx.pass(REST);
        return Math.round(
                threadTimes(leader)
                        .since(before, REST.toMillis())
                        .getOrDefault(FRONT_END, ThreadTimes.Cost.NONE)
                        .cpuUs());
    }

    private ThreadTimes threadTimes(final int leader) {
        final ThreadTimes times = new ThreadTimes();
        final BiConsumer<String, LocalProcess> add =
                (name, process) -> process.handle().ifPresent(handle -> times.add(name, handle));
        final LocalCluster cluster = ctx.cluster();
        cluster.ids()
                .forEach(id -> add.accept(id == leader ? LEADER : FOLLOWERS, cluster.node(id)));
        add.accept(FRONT_END, cluster.frontEnds().processes().get(0));
        fleet.processes().forEach(process -> add.accept(WORKERS, process));
        return times;
    }

    /** Stops and checks the calls. */
    void stop() {
        warm.close();
        warm.check(ctx);
        logged.stop();
        ctx.checkRan(logged, logged.sent(), "every call runs");
        logged.close();
    }
}
