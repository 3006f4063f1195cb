package io.berth.proof.servers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.bench.Target;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.storage.Sha256;
import io.berth.transport.EventLoops;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Teams on four servers with two slots each: priorities beside six HAProxy instances, and weights
 * through a fail-over.
 */
final class TeamCases {
    static final int FRONT_ENDS = 3;

    private static final int PEERS = 6;
    private static final int SERVERS = 4;
    private static final int SLOTS = 2;
    private static final int BACKLOG = 500;
    private static final int MEAN_MS = 200;
    private static final double INTERACTIVE_LOAD = 0.3;
    private static final int LIMIT = 2;
    private static final String POOL = "teams";

    private final ServersBench bench;
    private final EventLoop loop = EventLoops.open(1, "berth-bench-servers").next();
    private final Executor callers = BackgroundThread.onDemandInParallel("berth-bench-caller");

    private record Side(
            List<ModelServer> servers,
            ModelServer.Teams teams,
            List<RouteCaller> proxies,
            AtomicInteger failed) {
        int most() {
            return servers.stream().mapToInt(server -> server.most).max().orElse(0);
        }

        /** Returns whether the request has succeeded. */
        boolean call(final int caller, final String team, final int ms) {
            final String headers =
                    "Authorization: Bearer %s\r\nX-Team: %1$s\r\nX-Ms: %d\r\n".formatted(team, ms);
            final boolean isOk =
                    proxies.get(caller % proxies.size())
                                    .post(ServersBench.hostOf(POOL), headers, "")
                            != null;
            failed.addAndGet(isOk ? 0 : 1);
            return isOk;
        }
    }

    /** Callers that each send one request after another. */
    private final class Backlog implements AutoCloseable {
        private final AtomicInteger served = new AtomicInteger();
        private final List<CompletableFuture<Void>> running;
        private volatile boolean isOver;

        Backlog(final Side side, final String team, final int size) {
            running =
                    IntStream.range(0, size)
                            .mapToObj(
                                    caller ->
                                            CompletableFuture.runAsync(
                                                    () -> {
                                                        final Random random =
                                                                new Random(
                                                                        Objects.hash(team, caller));
                                                        while (!isOver
                                                                && !bench.isStopped()
                                                                && side.call(
                                                                        caller,
                                                                        team,
                                                                        durationMs(random))) {
                                                            served.incrementAndGet();
                                                        }
                                                    },
                                                    callers))
                            .toList();
        }

        @Override
        public void close() {
            isOver = true;
            running.forEach(CompletableFuture::join);
        }
    }

    TeamCases(final ServersBench bench) {
        this.bench = bench;
        bench.own(() -> loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS));
    }

    private static int durationMs(final Random random) {
        return random.nextInt(MEAN_MS / 2, MEAN_MS * 3 / 2 + 1);
    }

    List<Target> run(final Duration time) throws IOException {
        final Side berth = startBerth();
        final Side six = startPeers();
        final Duration half = time.dividedBy(2);
        bench.step("warming up");
        interactiveWaits(berth, Duration.ofSeconds(5));
        bench.step(
                "sending interactive requests behind %d batch requests for %d s",
                BACKLOG, half.toSeconds());
        final CompletableFuture<Double> theirs =
                CompletableFuture.supplyAsync(() -> interactiveWaits(six, half), callers);
        final double oursMs = interactiveWaits(berth, half);
        final List<Target> targets =
                new ArrayList<>(
                        List.of(
                                ratio(
                                        "interactive wait, p99: Berth to a request's mean duration",
                                        oursMs,
                                        MEAN_MS,
                                        1),
                                ratio(
                                        "interactive wait, p99: Berth to six HAProxy instances",
                                        oursMs,
                                        theirs.join(),
                                        0.5)));
        bench.step("sharing by weights for %d s, and killing the leader", half.toSeconds());
        targets.add(weights(berth, half));
        final int limited = berth.teams.most.get("limited");
        targets.add(
                new Target(
                        "most requests of a limited team: Berth",
                        "at most " + LIMIT,
                        Integer.toString(limited),
                        limited <= LIMIT));
        targets.add(
                new Target(
                        "most requests at a server: Berth",
                        "at most " + SLOTS,
                        Integer.toString(berth.most()),
                        berth.most() <= SLOTS));
        targets.add(
                new Target(
                        "most requests at a server: six HAProxy instances",
                        "-",
                        Integer.toString(six.most()),
                        true));
        targets.add(
                new Target(
                        "failed requests: Berth",
                        "0",
                        berth.failed.toString(),
                        berth.failed.get() == 0));
        targets.add(
                new Target(
                        "failed requests: six HAProxy instances",
                        "0",
                        six.failed.toString(),
                        six.failed.get() == 0));
        return targets;
    }

    private static Target ratio(
            final String name, final double oursMs, final double otherMs, final double most) {
        return new Target(
                name,
                "at most " + most,
                String.format(
                        Locale.ROOT, "%.2f (%.0f / %.0f ms)", oursMs / otherMs, oursMs, otherMs),
                oursMs / otherMs <= most);
    }

    /** Returns the p99 of the time by which an interactive request takes longer than its work. */
    private double interactiveWaits(final Side side, final Duration time) {
        final Random random = new Random(3);
        try (Backlog batch = new Backlog(side, "batch", BACKLOG + SERVERS * SLOTS)) {
            bench.pass(Duration.ofSeconds(3));
            final double[] waitsMs =
                    bench
                            .arrivals(random)
                            .pace(
                                    INTERACTIVE_LOAD * SERVERS * SLOTS * 1_000 / MEAN_MS,
                                    time,
                                    dueNs -> {
                                        final int caller = random.nextInt(PEERS);
                                        final int ms = durationMs(random);
                                        return CompletableFuture.supplyAsync(
                                                () ->
                                                        side.call(caller, "interactive", ms)
                                                                ? (System.nanoTime() - dueNs) / 1e6
                                                                        - ms
                                                                : Double.POSITIVE_INFINITY,
                                                callers);
                                    })
                            .stream()
                            .mapToDouble(CompletableFuture::join)
                            .sorted()
                            .toArray();
            if (batch.served.get() == 0) {
                throw new Failure("no batch request was served");
            }
            return waitsMs[waitsMs.length * 99 / 100];
        }
    }

    private Target weights(final Side side, final Duration time) {
        try (Backlog limited = new Backlog(side, "limited", 9);
                Backlog large = new Backlog(side, "large", 30);
                Backlog small = new Backlog(side, "small", 30)) {
            bench.pass(time.dividedBy(2));
            bench.killLeader();
            bench.pass(time.dividedBy(2));
            final double ratio = (double) large.served.get() / small.served.get();
            return new Target(
                    "requests of weight 3 to those of weight 1, beside a limited team",
                    "2.7 to 3.3",
                    String.format(
                            Locale.ROOT,
                            "%.2f (%d / %d, beside %d)",
                            ratio,
                            large.served.get(),
                            small.served.get(),
                            limited.served.get()),
                    ratio >= 2.7 && ratio <= 3.3);
        }
    }

    private Side startBerth() throws IOException {
        final Side side = startServers();
        final StringBuilder file =
                new StringBuilder(PrefixCases.serversOf(side.servers, SLOTS))
                        .append("queue: {timeout: 1m}\nteams:\n");
        Map.of(
                        "interactive",
                        "priority: high",
                        "batch",
                        "priority: low",
                        "large",
                        "weight: 3",
                        "small",
                        "weight: 1",
                        "limited",
                        "weight: 9, limit: " + LIMIT)
                .forEach(
                        (team, settings) ->
                                file.append(
                                        "  %s: {keys: 'sha256:%s', %s}\n"
                                                .formatted(
                                                        team,
                                                        Sha256.of(team.getBytes(US_ASCII)),
                                                        settings)));
        bench.apply(POOL, file.toString());
        IntStream.range(0, FRONT_ENDS)
                .forEach(index -> side.proxies.add(new RouteCaller(bench.frontEnd(index))));
        return side;
    }

    /**
     * Each instance has the lowest limit that HAProxy allows, one request for each server, so that
     * as many as possible wait where priorities count. A server queues those beyond its slots.
     */
    private Side startPeers() throws IOException {
        final Side side = startServers();
        for (int i = 0; i < PEERS; i++) {
            side.proxies.add(
                    new RouteCaller(
                            bench.haproxy(
                                    side.servers.stream().map(server -> server.port).toList(),
                                    1,
                                    settings ->
                                            settings
                                                    + "    http-request set-priority-class int(-1) if { hdr(X-Team) interactive }\n")));
        }
        return side;
    }

    private Side startServers() {
        final ModelServer.Teams teams = new ModelServer.Teams();
        return new Side(
                Stream.generate(() -> new ModelServer(loop, SLOTS, teams)).limit(SERVERS).toList(),
                teams,
                new ArrayList<>(),
                new AtomicInteger());
    }
}
