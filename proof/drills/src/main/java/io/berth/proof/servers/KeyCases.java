package io.berth.proof.servers;

import io.berth.bench.Target;
import io.berth.client.FunctionSettings;
import io.berth.manifest.FunctionRuntime;
import io.berth.proof.process.ProcessFunctions;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Measures how well sticky keys serve the caches of a Node function's sandboxes. */
final class KeyCases {
    private static final String FUNCTION = "cached";
    private static final int KEYS = 10_000;
    private static final int SANDBOXES = 16;
    private static final int SLOTS = 8;
    private static final int CACHED = 300;
    private static final int RUN_MS = 200;
    private static final int PROBED_KEYS = 500;

    /** The caches are full after about half of this. */
    private static final Duration WARM_UP = Duration.ofSeconds(60);

    private static final String SOURCE =
            """
            const id = require("node:crypto").randomUUID();
            const cache = new Set();
            exports.handler = async ({ key, ms }) => {
              const isHit = cache.delete(key);
              cache.add(key);
              if (cache.size > %d) cache.delete(cache.values().next().value);
              if (ms > 0) await new Promise((resolve) => setTimeout(resolve, ms));
              return id + (isHit ? " hit" : " miss");
            };
            """
                    .formatted(CACHED);

    private final ServersBench bench;
    private final Arrivals arrivals;
    private final Random random = new Random(2);

    /** The sums of the weights of Zipf's distribution with exponent 1. */
    private final double[] weights = new double[KEYS];

    private final List<Integer> sentKeys = new ArrayList<>();
    private FunctionSettings settings;

    KeyCases(final ServersBench bench, final Arrivals arrivals) {
        this.bench = bench;
        this.arrivals = arrivals;
        for (int key = 0; key < KEYS; key++) {
            weights[key] = (key == 0 ? 0 : weights[key - 1]) + 1.0 / (key + 1);
        }
    }

    List<Target> run(final Duration time) {
        settings =
                ProcessFunctions.script(
                        bench.cluster(),
                        FunctionSettings.defaults(ServersBench.TENANT, FUNCTION),
                        FunctionRuntime.NODE,
                        SOURCE);
        bench.createFunction(settings);
        bench.operator().setPerSandbox(ServersBench.TENANT, FUNCTION, SLOTS);
        provision(SANDBOXES);
        final List<Target> targets = new ArrayList<>(underLoad(time));
        final List<String> before = homes();
        bench.killLeader();
        final List<String> after = homes();
        provision(SANDBOXES + 1);
        // Every front end has the new list of sandboxes after a second.
        bench.pass(Duration.ofSeconds(4));
        targets.add(
                bounded("share of keys that a killed leader moves", moved(before, after), 0, 0));
        targets.add(
                bounded(
                        "share of keys that an added sandbox moves",
                        moved(after, homes()),
                        0,
                        0.125));
        return targets;
    }

    /** The reservation keeps the function from starting further sandboxes. */
    private void provision(final int sandboxes) {
        bench.newOperator()
                .createFunction(
                        settings.with(
                                draft -> {
                                    draft.provisionedConcurrency = sandboxes;
                                    draft.reservedConcurrency = (long) sandboxes * SLOTS;
                                }));
        bench.await(
                sandboxes + " sandboxes",
                () ->
                        bench.operator()
                                        .describeFunction(ServersBench.TENANT, FUNCTION)
                                        .provisionedAvailable()
                                == sandboxes);
    }

    private List<Target> underLoad(final Duration time) {
        final double perSecond = SANDBOXES * SLOTS / 2 * 1_000.0 / RUN_MS;
        bench.step(
                "filling the caches for %d s, and then measuring for %d s",
                WARM_UP.toSeconds(), time.toSeconds());
        final List<List<Arrivals.Reply>> replies =
                arrivals.run(perSecond, WARM_UP.plus(time), this::next);
        final int first = (int) Math.min(replies.size() - 1, perSecond * WARM_UP.toSeconds());
        final Map<String, Integer> calls = new HashMap<>();
        int hits = 0;
        int failed = 0;
        for (final List<Arrivals.Reply> reply : replies.subList(first, replies.size())) {
            final String body = reply.get(0).body();
            if (body == null) {
                failed++;
            } else {
                calls.merge(sandboxIn(body), 1, Integer::sum);
                hits += body.contains("hit") ? 1 : 0;
            }
        }
        final double mean = (double) (replies.size() - first) / SANDBOXES;
        return List.of(
                bounded("failed calls", failed, 0, 0),
                bounded("sandboxes that served", calls.size(), 0, SANDBOXES),
                bounded(
                        "cache hits: sticky keys to a fixed hash",
                        (double) hits / hitsOfAFixedHash(first),
                        0.85,
                        Double.NaN),
                bounded(
                        "load of the busiest sandbox to the mean",
                        calls.values().stream().mapToInt(count -> count).max().orElse(0) / mean,
                        0,
                        1.7));
    }

    private List<HttpRequest> next() {
        final int place = Arrays.binarySearch(weights, random.nextDouble(weights[KEYS - 1]));
        final int key = place < 0 ? -place - 1 : place;
        sentKeys.add(key);
        return List.of(request(key, RUN_MS));
    }

    private HttpRequest request(final int key, final int ms) {
        return Arrivals.post(
                        bench.invocations(random.nextInt(2), FUNCTION),
                        "{\"key\":%d,\"ms\":%d}".formatted(key, ms))
                .header("X-Berth-Key", "user-" + key)
                .build();
    }

    /** Replays the keys on caches that each key always reaches, however busy they are. */
    private int hitsOfAFixedHash(final int first) {
        final Map<Integer, Set<Integer>> caches = new HashMap<>();
        int hits = 0;
        for (int i = 0; i < sentKeys.size(); i++) {
            final Integer key = sentKeys.get(i);
            final Set<Integer> cache =
                    caches.computeIfAbsent(key % SANDBOXES, any -> new LinkedHashSet<>());
            hits += cache.remove(key) && i >= first ? 1 : 0;
            cache.add(key);
            if (cache.size() > CACHED) {
                cache.remove(cache.iterator().next());
            }
        }
        return hits;
    }

    /** Returns the sandbox that serves each of some keys while all have room. */
    private List<String> homes() {
        return IntStream.range(0, PROBED_KEYS)
                .mapToObj(key -> arrivals.send(request(key, 0), 0).join().body())
                .map(body -> body == null ? "" : sandboxIn(body))
                .toList();
    }

    private static String sandboxIn(final String body) {
        return body.substring(0, body.indexOf(' '));
    }

    private static double moved(final List<String> before, final List<String> after) {
        return (double)
                        IntStream.range(0, PROBED_KEYS)
                                .filter(
                                        key ->
                                                after.get(key).isEmpty()
                                                        || !before.get(key).equals(after.get(key)))
                                .count()
                / PROBED_KEYS;
    }

    /** A target has an upper bound, or else a lower one. */
    private static Target bounded(
            final String name, final double value, final double least, final double most) {
        return new Target(
                name,
                (Double.isNaN(most) ? "at least " + least : "at most " + most)
                        .replaceFirst("\\.0$", ""),
                value == Math.rint(value)
                        ? Long.toString((long) value)
                        : String.format(Locale.ROOT, "%.3f", value),
                value >= least && !(value > most));
    }
}
