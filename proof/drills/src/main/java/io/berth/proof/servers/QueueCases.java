package io.berth.proof.servers;

import io.berth.bench.Target;
import io.berth.concurrent.BackgroundThread;
import io.berth.proof.servers.Arrivals.Reply;
import io.berth.transport.EventLoops;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Compares six front ends with six HAProxy instances, and with a single one, whose one queue is the
 * best that a balancer can do. Each side has 16 servers with one slot each, and gets the same
 * arrivals.
 */
final class QueueCases {
    static final int FRONT_ENDS = 6;
    private static final int SERVERS = 16;
    private static final double LOAD = 0.8;
    private static final Duration LONGEST_WARM_UP = Duration.ofSeconds(40);
    private static final Work LONG = new Work(20, 500, 0.5);
    private static final Work BRIEF = new Work(2, 50, 0.8);

    /** It is brief enough to have the JVMs compile their code, and leaves them the time to. */
    private static final Work WARM_UP = new Work(4, 100, Double.NaN);

    private final ServersBench bench;
    private final EventLoop loop = EventLoops.open(1, "berth-bench-servers").next();
    private final Executor callers = BackgroundThread.onDemandInParallel("berth-bench-caller");

    /** Requests whose durations are equally likely, and the bound of p99 against six instances. */
    private record Work(int shortestMs, int longestMs, double most) {
        double perSecond() {
            return LOAD * SERVERS * 2_000 / (shortestMs + longestMs);
        }

        String name() {
            return shortestMs + " to " + longestMs + " ms";
        }
    }

    private record Side(String name, List<SerialServer> servers, List<RouteCaller> proxies) {
        long metBusy() {
            return servers.stream().mapToLong(server -> server.metBusy).sum();
        }
    }

    /** What one side has made of the requests. {@code timesMs} is sorted. */
    private record Outcome(Side side, double[] timesMs, long failed, String failure, long metBusy) {
        Target failures(final String name) {
            return new Target(
                    name + ", failed requests: " + side.name,
                    "0",
                    failed == 0 ? "0" : failed + ", such as " + failure,
                    failed == 0);
        }

        double ms(final int percent) {
            return timesMs[timesMs.length * percent / 100];
        }
    }

    QueueCases(final ServersBench bench) {
        this.bench = bench;
        bench.own(() -> loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS));
    }

    List<Target> run(final Duration time) throws IOException {
        final Side berth = startBerth();
        final List<Side> sides =
                List.of(
                        berth,
                        startPeer("six HAProxy instances", FRONT_ENDS),
                        startPeer("a single HAProxy", 1));
        bench.step("warming up");
        load(berth, WARM_UP, time.compareTo(LONGEST_WARM_UP) < 0 ? time : LONGEST_WARM_UP);

        final Duration half = time.dividedBy(2);
        bench.step("sending requests of %s to all sides for %d s", LONG.name(), half.toSeconds());
        final List<CompletableFuture<Outcome>> running =
                sides.stream().map(side -> begin(side, LONG, half)).toList();
        final List<Target> targets =
                new ArrayList<>(rows(LONG, running.stream().map(CompletableFuture::join).toList()));

        // Brief requests need the processors, so the sides take turns.
        final List<Outcome> brief = new ArrayList<>();
        for (final Side side : sides) {
            bench.step("sending requests of %s to %s", BRIEF.name(), side.name);
            brief.add(load(side, BRIEF, half.dividedBy(sides.size())));
        }
        targets.addAll(rows(BRIEF, brief));

        bench.step("killing the leader under load");
        final CompletableFuture<Outcome> struck = begin(berth, LONG, Duration.ofSeconds(15));
        bench.pass(Duration.ofSeconds(5));
        bench.killLeader();
        targets.add(struck.join().failures("a killed leader"));
        targets.add(none("the whole run, requests that met a busy server", berth.metBusy()));
        return targets;
    }

    private Side startBerth() throws IOException {
        final List<SerialServer> servers = startServers();
        final List<URI> frontEnds = bench.attach(portsOf(servers), 1, FRONT_ENDS);
        return new Side("Berth", servers, callersOf(frontEnds));
    }

    private Side startPeer(final String name, final int instances) throws IOException {
        final List<SerialServer> servers = startServers();
        final List<URI> proxies = new ArrayList<>();
        for (int i = 0; i < instances; i++) {
            proxies.add(bench.haproxy(portsOf(servers), 1));
        }
        return new Side(name, servers, callersOf(proxies));
    }

    private List<SerialServer> startServers() {
        return IntStream.range(0, SERVERS).mapToObj(i -> new SerialServer(loop)).toList();
    }

    private static List<Integer> portsOf(final List<SerialServer> servers) {
        return servers.stream().map(server -> server.port).toList();
    }

    private static List<RouteCaller> callersOf(final List<URI> proxies) {
        return proxies.stream().map(url -> new RouteCaller(url.getPort())).toList();
    }

    private CompletableFuture<Outcome> begin(
            final Side side, final Work work, final Duration time) {
        return CompletableFuture.supplyAsync(() -> load(side, work, time), callers);
    }

    /** The seed is fixed, so that every side gets the same requests at the same intervals. */
    private Outcome load(final Side side, final Work work, final Duration time) {
        final Random random = new Random(2);
        final long metBefore = side.metBusy();
        side.proxies.forEach(proxy -> proxy.failure = null);
        final List<Reply> replies =
                bench
                        .arrivals(random)
                        .pace(work.perSecond(), time, dueNs -> send(side, work, random, dueNs))
                        .stream()
                        .map(CompletableFuture::join)
                        .toList();
        side.proxies.forEach(RouteCaller::close);
        return new Outcome(
                side,
                replies.stream().mapToDouble(Reply::tookMs).sorted().toArray(),
                replies.stream().filter(reply -> reply.body() == null).count(),
                side.proxies.stream()
                        .map(proxy -> proxy.failure)
                        .filter(Objects::nonNull)
                        .findAny()
                        .orElse(""),
                side.metBusy() - metBefore);
    }

    private CompletableFuture<Reply> send(
            final Side side, final Work work, final Random random, final long dueNs) {
        final int ms = random.nextInt(work.shortestMs, work.longestMs + 1);
        final RouteCaller proxy =
                side.proxies.get(random.nextInt(FRONT_ENDS) % side.proxies.size());
        return CompletableFuture.supplyAsync(
                () -> new Reply(proxy.call(ms), dueNs, (System.nanoTime() - dueNs) / 1e6), callers);
    }

    private static List<Target> rows(final Work work, final List<Outcome> all) {
        final Outcome ours = all.get(0);
        final Outcome six = all.get(1);
        final String busy = work.name() + ", requests that met a busy server: ";
        return List.of(
                compared(work, 50, ours, six, Double.NaN),
                compared(work, 99, ours, six, work.most),
                compared(work, 99, ours, all.get(2), Double.NaN),
                none(busy + ours.side.name, ours.metBusy),
                new Target(
                        busy + six.side.name, "-", six.metBusy + " of " + six.timesMs.length, true),
                ours.failures(work.name()),
                six.failures(work.name()),
                all.get(2).failures(work.name()));
    }

    private static Target none(final String name, final long count) {
        return new Target(name, "0", Long.toString(count), count == 0);
    }

    private static Target compared(
            final Work work,
            final int percent,
            final Outcome ours,
            final Outcome theirs,
            final double most) {
        final double oursMs = ours.ms(percent);
        final double theirsMs = theirs.ms(percent);
        return new Target(
                work.name() + ", p" + percent + ": Berth to " + theirs.side.name,
                Double.isNaN(most) ? "-" : "at most " + most,
                String.format(
                        Locale.ROOT, "%.2f (%.0f / %.0f ms)", oursMs / theirsMs, oursMs, theirsMs),
                !(oursMs / theirsMs > most));
    }
}
