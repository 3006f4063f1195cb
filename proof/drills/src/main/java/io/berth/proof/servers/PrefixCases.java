package io.berth.proof.servers;

import io.berth.bench.Target;
import io.berth.concurrent.BackgroundThread;
import io.berth.transport.EventLoops;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Conversations that share a long system prompt, on four servers with four slots each at 70 % load.
 */
final class PrefixCases {
    private static final int SERVERS = 4;
    private static final int SLOTS = 4;
    private static final double LOAD = 0.7;
    private static final int MEAN_MS = 300;
    private static final int TURNS = 6;
    private static final int SYSTEM_BYTES = 8_000;
    private static final int MESSAGE_BYTES = 1_000;
    private static final String POOL = "prefixes";

    private final ServersBench bench;
    private final EventLoop loop = EventLoops.open(1, "berth-bench-servers").next();
    private final Executor callers = BackgroundThread.onDemandInParallel("berth-bench-caller");
    private final String system =
            "{\"messages\":[" + message("system", new Random(0), SYSTEM_BYTES);

    /**
     * {@code perfect} is what a server would have cached that had got all earlier turns. {@code
     * port} is 0 after a failure.
     */
    private record Reply(int port, int cached, int perfect, double waitMs) {}

    PrefixCases(final ServersBench bench) {
        this.bench = bench;
        bench.own(() -> loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS));
    }

    /** Returns a message with words, line breaks and a quotation in every 200 bytes or so. */
    private static String message(final String role, final Random random, final int bytes) {
        final StringBuilder text = new StringBuilder();
        while (text.length() < bytes) {
            final String word = Integer.toString(random.nextInt(1 << 24), Character.MAX_RADIX);
            text.append(random.nextInt(32) == 0 ? "\\\"" + word + "\\\"\\n" : word + ' ');
        }
        return "{\"role\":\"%s\",\"content\":\"%s\"}".formatted(role, text);
    }

    /**
     * Returns a request of about this length. Its model comes last, as the Python SDK writes it.
     */
    static String chat(final Random random, final int bytes) {
        final StringBuilder body =
                new StringBuilder("{\"messages\":[")
                        .append(message("system", random, SYSTEM_BYTES));
        for (int i = 0; body.length() < bytes - MESSAGE_BYTES; i++) {
            body.append(',')
                    .append(message(i % 2 == 0 ? "user" : "assistant", random, MESSAGE_BYTES));
        }
        return body + "],\"model\":\"alpha\"}";
    }

    static String serversOf(final List<ModelServer> servers, final int slots) {
        return servers.stream()
                .map(
                        server ->
                                "  - {url: '127.0.0.1:%d', slots: %d}\n"
                                        .formatted(server.port, slots))
                .collect(Collectors.joining("", "servers:\n", ""));
    }

    List<Target> run(final Duration time) throws IOException {
        bench.apply(POOL, "protocol: openai\n" + serversOf(startServers(), SLOTS));
        final List<Integer> berth =
                IntStream.range(0, TeamCases.FRONT_ENDS).mapToObj(bench::frontEnd).toList();
        final List<Integer> servers = startServers().stream().map(server -> server.port).toList();
        final List<Integer> peers = new ArrayList<>();
        // HAProxy must be told which message to hash, and its instances cannot share a server's
        // slots.
        while (peers.size() < berth.size()) {
            peers.add(
                    bench.haproxy(
                            servers,
                            SLOTS,
                            settings ->
                                    ServersBench.reading(settings)
                                            .replace(
                                                    "balance leastconn",
                                                    "balance hash req.body,json_query('$.messages[1].content')\n    hash-type consistent")));
        }
        bench.step("warming up");
        converse(berth, Duration.ofSeconds(10), 1);
        bench.step("holding conversations for %d s", time.toSeconds());
        final CompletableFuture<List<Reply>> theirs =
                CompletableFuture.supplyAsync(() -> converse(peers, time, 2), callers);
        return Stream.concat(
                        rows("Berth", converse(berth, time, 2), true).stream(),
                        rows("three HAProxy instances", theirs.join(), false).stream())
                .toList();
    }

    private List<ModelServer> startServers() {
        return Stream.generate(() -> new ModelServer(loop, SLOTS, new ModelServer.Teams()))
                .limit(SERVERS)
                .toList();
    }

    private List<Reply> converse(final List<Integer> ports, final Duration time, final long seed) {
        final List<RouteCaller> proxies = ports.stream().map(RouteCaller::new).toList();
        final Random random = new Random(seed);
        final List<Reply> replies =
                bench
                        .arrivals(random)
                        .pace(
                                LOAD * SERVERS * SLOTS * 1_000 / MEAN_MS / TURNS,
                                time,
                                dueNs -> {
                                    final Random own = new Random(random.nextLong());
                                    return CompletableFuture.supplyAsync(
                                            () -> hold(proxies, own), callers);
                                })
                        .stream()
                        .flatMap(conversation -> conversation.join().stream())
                        .toList();
        proxies.forEach(RouteCaller::close);
        return replies;
    }

    private List<Reply> hold(final List<RouteCaller> proxies, final Random random) {
        final List<Reply> replies = new ArrayList<>();
        final StringBuilder messages = new StringBuilder(system);
        int perfect = messages.length();
        while (replies.size() < TURNS) {
            messages.append(',').append(message("user", random, MESSAGE_BYTES));
            final int ms = random.nextInt(MEAN_MS / 3, MEAN_MS * 5 / 3);
            final long startNs = System.nanoTime();
            final String response =
                    proxies.get(random.nextInt(proxies.size()))
                            .post(
                                    ServersBench.hostOf(POOL),
                                    "X-Ms: " + ms + "\r\n",
                                    messages + "],\"model\":\"alpha\"}");
            final String[] words =
                    (response == null ? "0 0" : response.substring(response.lastIndexOf('\n') + 1))
                            .split(" ");
            replies.add(
                    new Reply(
                            Integer.parseInt(words[0]),
                            Integer.parseInt(words[1]),
                            perfect,
                            (System.nanoTime() - startNs) / 1e6 - ms));
            perfect = messages.length();
            messages.append(',').append(message("assistant", random, MESSAGE_BYTES));
            bench.pass(Duration.ofMillis(random.nextInt(1_000)));
        }
        return replies;
    }

    private List<Target> rows(
            final String side, final List<Reply> replies, final boolean isJudged) {
        final double cached = replies.stream().mapToLong(Reply::cached).sum();
        final double perfect = replies.stream().mapToLong(Reply::perfect).sum();
        final double shared = (double) system.length() * replies.size();
        final Map<Integer, Long> byServer =
                replies.stream().collect(Collectors.groupingBy(Reply::port, Collectors.counting()));
        final double busiest =
                (double) Collections.max(byServer.values()) * SERVERS / replies.size();
        final double[] waitsMs = replies.stream().mapToDouble(Reply::waitMs).sorted().toArray();
        return List.of(
                row(
                        "cached tokens to a perfect assignment: " + side,
                        isJudged ? "at least 0.9" : "-",
                        cached / perfect,
                        !isJudged || cached / perfect >= 0.9),
                row(
                        "the same without the system prompt: " + side,
                        "-",
                        (cached - shared) / (perfect - shared),
                        true),
                row(
                        "busiest server to the mean: " + side,
                        isJudged ? "at most 1.3" : "-",
                        busiest,
                        !isJudged || busiest <= 1.3),
                new Target(
                        "wait, p50 and p99: " + side,
                        "-",
                        String.format(
                                Locale.ROOT,
                                "%.0f and %.0f ms",
                                waitsMs[waitsMs.length / 2],
                                waitsMs[waitsMs.length * 99 / 100]),
                        true),
                new Target(
                        "failed requests: " + side,
                        "0",
                        byServer.getOrDefault(0, 0L).toString(),
                        !byServer.containsKey(0)));
    }

    private static Target row(
            final String name, final String bound, final double value, final boolean isMet) {
        return new Target(name, bound, String.format(Locale.ROOT, "%.2f", value), isMet);
    }
}
