package io.berth.proof.size;

import com.sun.net.httpserver.HttpServer;
import io.berth.bench.latency.PairedRatio;
import io.berth.proof.harness.Harness;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Measures the smallest set-up of installed builds in turns, and their idle clusters side by side.
 */
public final class SizeBench extends Harness {
    /** A build makes its class archives during its first two starts. */
    private static final int UNMEASURED_STARTS = 2;

    private static final Duration ARCHIVING = Duration.ofSeconds(30);
    private static final Duration AFTER_START = Duration.ofSeconds(2);

    private final List<Path> builds;
    private final int rounds;
    private final Duration rest;

    /**
     * The figures of one build, which are medians.
     *
     * @param startMs from the command until the first response, with the state of an earlier start.
     * @param memoryMb the proportional set size, in which shared pages count once.
     * @param idlePercent the share of a core that all processes of a default local cluster take.
     */
    public record Row(String build, double startMs, double memoryMb, double idlePercent) {}

    private record Start(double ms, double memoryMb) {}

    /**
     * {@code builds} are the {@code berth} commands, and {@code rest} precedes the idle
     * measurement.
     */
    public SizeBench(
            final List<Path> builds,
            final int rounds,
            final Duration rest,
            final Consumer<String> steps) {
        super(steps);
        this.builds = builds;
        this.rounds = rounds;
        this.rest = rest;
    }

    public List<Row> run() throws IOException {
        final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        own(() -> server.stop(0));
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, -1);
                    exchange.close();
                });
        server.start();
        final Map<InstalledBuild, List<Start>> starts = new LinkedHashMap<>();
        for (final Path berth : builds) {
            starts.put(
                    own(new InstalledBuild(berth, server.getAddress().getPort())),
                    new ArrayList<>());
        }
        for (int round = -UNMEASURED_STARTS; round < rounds; round++) {
            step(round < 0 ? "preparing the builds" : "start " + (round + 1) + " of " + rounds);
            for (final InstalledBuild build : starts.keySet()) {
                final Start start =
                        start(
                                build,
                                round == -UNMEASURED_STARTS && build.hasServe()
                                        ? ARCHIVING
                                        : AFTER_START);
                if (round >= 0) {
                    starts.get(build).add(start);
                }
            }
        }
        final Map<InstalledBuild, Double> idle = measureIdle(starts.keySet());
        return starts.entrySet().stream()
                .map(
                        build ->
                                new Row(
                                        build.getKey().toString(),
                                        PairedRatio.medianOf(
                                                build.getValue().stream().mapToDouble(Start::ms)),
                                        PairedRatio.medianOf(
                                                build.getValue().stream()
                                                        .mapToDouble(Start::memoryMb)),
                                        idle.get(build.getKey())))
                .toList();
    }

    private Start start(final InstalledBuild build, final Duration stay) throws IOException {
        final long fromNs = System.nanoTime();
        build.startSmallest();
        await("a response from " + build, build::serves);
        final long ms = msSince(fromNs);
        pass(stay);
        final Start start = new Start(ms, build.memoryBytes() / (double) (1 << 20));
        build.stop();
        return start;
    }

    private Map<InstalledBuild, Double> measureIdle(final Set<InstalledBuild> all)
            throws IOException {
        step("starting local clusters");
        for (final InstalledBuild build : all) {
            build.startDefault();
        }
        step("letting them rest");
        pass(rest);
        final Map<InstalledBuild, Double> shares = new LinkedHashMap<>();
        all.forEach(build -> shares.put(build, (double) build.cpuNs()));
        final long fromNs = System.nanoTime();
        pass(rest.dividedBy(2));
        final long tookNs = System.nanoTime() - fromNs;
        shares.replaceAll((build, beforeNs) -> 100 * (build.cpuNs() - beforeNs) / tookNs);
        return shares;
    }
}
