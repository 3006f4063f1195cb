package io.berth.proof.balance;

import io.berth.bench.latency.RoundRunner.Measurement;
import io.berth.bench.latency.RoundRunner.Results;
import io.berth.bench.latency.ThreadTimes;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.cold.Build;
import io.berth.proof.cold.ColdFunction;
import io.berth.proof.front.Turn;
import io.berth.proof.front.Wrk;
import io.berth.proof.load.EchoScript;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Measures what a call of an empty Node function costs with default settings, in turns with nginx
 * and with another build. Any thread may close the run.
 */
public final class CostBench implements AutoCloseable {
    public static final String BERTH = "Berth";
    public static final String BASELINE = "baseline";
    public static final String NGINX = "nginx";

    private static final String FUNCTION = "echo";
    private static final String IDLE = "an idle second";

    /** By default, an idle turn then spans the 5 s after which the nodes repeat their checks. */
    private static final double IDLE_TURNS = 2.5;

    private static final int LOW_RATE = 200;
    private static final int LARGE_RATE = 60;
    private static final int LARGE_BYTES = 100_000;
    private static final int CALLERS = 64;

    /** Each turn opens its connections, which counts as a cost, so low rates get few. */
    private static final int CALLS_PER_CONNECTION = 20;

    private static final List<Double> SHARES = List.of(0.02, 0.05, 0.1, 0.2, 0.3, 0.4);

    private final Testbed bed;
    private final Settings settings;
    private final Map<String, Server> servers = new LinkedHashMap<>();

    /**
     * @param baseline the {@code berth} command of another build, or null.
     * @param warmUpS the age of the servers, at a low rate, before the first case.
     * @param hasCurve whether to measure the latency at rising rates too.
     */
    public record Settings(Path baseline, int rounds, int turnS, int warmUpS, boolean hasCurve) {}

    /** One turn, with the cost of a call in each process, or of a second if there were no calls. */
    public record Sample(Turn turn, Map<String, ThreadTimes.Cost> costs) {
        /** Returns the CPU time of the processes whose names begin with one of the prefixes. */
        public double cpuUs(final String... prefixes) {
            return costs.entrySet().stream()
                    .filter(cost -> Stream.of(prefixes).anyMatch(cost.getKey()::startsWith))
                    .mapToDouble(cost -> cost.getValue().cpuUs())
                    .sum();
        }
    }

    /** The turns of all servers, by case and by offered rate. */
    public record Report(
            Map<String, Results<String, Sample>> cases,
            Map<Integer, Results<String, Sample>> curve) {}

    private record Server(URI url, Supplier<ThreadTimes> times) {}

    public CostBench(final Host host, final Settings settings, final Consumer<String> steps) {
        bed = new Testbed(host, steps);
        this.settings = settings;
    }

    public Report run() throws IOException {
        start();
        final Wrk wrk = bed.wrk();
        final int turnS = settings.turnS();
        final Report report = new Report(new LinkedHashMap<>(), new LinkedHashMap<>());
        add(report, LOW_RATE + " calls/s", 0, url -> offer(url, LOW_RATE, Long.BYTES, turnS));
        final List<String> builds =
                servers.keySet().stream().filter(name -> !name.equals(NGINX)).toList();
        report.cases.put(IDLE, bed.rounds(1, settings.rounds()).run(IDLE, builds, this::idle));
        final int warmUps = settings.warmUpS() / (4 * turnS);
        final double capacity =
                add(report, CALLERS + " callers", warmUps, url -> wrk.run(url, CALLERS, turnS))
                        .median(NGINX, sample -> sample.turn.callsPerSecond())
                        .median();
        add(
                report,
                "bodies of 100 kB",
                warmUps / 2,
                url -> offer(url, LARGE_RATE, LARGE_BYTES, turnS));
        for (final double share : settings.hasCurve() ? SHARES : List.<Double>of()) {
            final int rate = (int) (share * capacity);
            report.curve.put(
                    rate,
                    inTurns(rate + " calls/s", 0, url -> offer(url, rate, Long.BYTES, turnS)));
        }
        return report;
    }

    private void start() throws IOException {
        bed.prepare();
        start(BERTH, bed.own(Build.current()));
        if (settings.baseline() != null) {
            start(BASELINE, bed.own(Build.baseline(settings.baseline())));
        }
        final Peers peers = new Peers(bed);
        servers.put(
                NGINX,
                new Server(Testbed.verified(peers.nginx(EchoScript.NODE.source())), peers::times));
        bed.step("%d calls/s for %d s", LOW_RATE, settings.warmUpS());
        final List<CompletableFuture<Turn>> loads = new ArrayList<>();
        for (final Server server : servers.values()) {
            loads.add(
                    CompletableFuture.supplyAsync(
                            () -> offer(server.url, LOW_RATE, Long.BYTES, settings.warmUpS()),
                            BackgroundThread.onDemand("berth-bench-load")));
        }
        try {
            loads.forEach(CompletableFuture::join);
        } catch (final CompletionException failed) {
            throw new Failure(failed.getCause().getMessage(), failed);
        }
    }

    private void start(final String name, final Build build) throws IOException {
        bed.step("starting the cluster: " + name);
        final LocalCluster cluster = build.startWhole();
        build.create(FUNCTION, ColdFunction.node(EchoScript.NODE.source()));
        servers.put(
                name, new Server(Testbed.verified(build.urlOf(FUNCTION)), () -> timesOf(cluster)));
    }

    /** Reads the times of each kind of process: node, worker, front-end and sandboxes. */
    public static ThreadTimes timesOf(final LocalCluster cluster) {
        final ThreadTimes times = new ThreadTimes();
        final Set<ProcessHandle> counted = new HashSet<>();
        // A front end in a worker's process counts as part of that worker.
        for (final LocalProcess process :
                Stream.concat(cluster.workers().stream(), cluster.processes()).toList()) {
            final ProcessHandle handle =
                    process.handle().orElseThrow(() -> new Failure(process.name() + " has exited"));
            if (counted.add(handle)) {
                times.add(process.name().substring(0, process.name().lastIndexOf('-')), handle);
                handle.descendants().forEach(child -> times.add("sandboxes", child));
            }
        }
        return times;
    }

    private Turn offer(final URI url, final int rate, final int bytes, final int seconds) {
        return new OpenLoopCallers(
                        bed, Math.max(8, Math.min(900, rate / CALLS_PER_CONNECTION)), bytes)
                .offer(url, List.of(FUNCTION), rate, seconds, () -> {});
    }

    private Results<String, Sample> add(
            final Report report,
            final String name,
            final int warmUps,
            final Measurement<URI, Turn, IOException> load)
            throws IOException {
        report.cases.put(name, inTurns(name, warmUps, load));
        return report.cases.get(name);
    }

    private Results<String, Sample> inTurns(
            final String name, final int warmUps, final Measurement<URI, Turn, IOException> load)
            throws IOException {
        return bed.rounds(warmUps, settings.rounds())
                .run(name, List.copyOf(servers.keySet()), server -> sample(server, load));
    }

    private Sample idle(final String build) {
        final Server server = servers.get(build);
        final double seconds = IDLE_TURNS * settings.turnS();
        final ThreadTimes before = server.times.get();
        bed.pass(Duration.ofMillis(Math.round(1e3 * seconds)));
        return new Sample(new Turn(0, 0, 0, 0), costsOf(server, before, seconds));
    }

    private Sample sample(final String name, final Measurement<URI, Turn, IOException> load)
            throws IOException {
        final Server server = servers.get(name);
        final ThreadTimes before = server.times.get();
        final Turn turn = load.of(server.url);
        if (turn.failed() > 0) {
            throw new Failure(name + ": " + turn.failed() + " calls failed in one turn");
        }
        return new Sample(
                turn,
                costsOf(server, before, Math.max(1, turn.callsPerSecond()) * settings.turnS()));
    }

    /** Scripts read the cost of a cluster's front end, so it is 0 if the worker's includes it. */
    private static Map<String, ThreadTimes.Cost> costsOf(
            final Server server, final ThreadTimes before, final double operations) {
        final Map<String, ThreadTimes.Cost> costs = server.times.get().since(before, operations);
        if (costs.containsKey("worker")) {
            costs.putIfAbsent("front-end", ThreadTimes.Cost.NONE);
        }
        return costs;
    }

    @Override
    public void close() {
        bed.close();
    }
}
