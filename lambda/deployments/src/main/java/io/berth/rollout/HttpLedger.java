package io.berth.rollout;

import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpStats;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP responses of each version since the first update. The sums never fall when a front end
 * ends or does not respond. Not thread-safe.
 */
final class HttpLedger {
    /** Long enough for a front end to find a new leader, which does not miss it until then. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(10);

    private final Map<String, HttpStats> first = new HashMap<>();
    private final Map<String, HttpActivity.Total> last = new HashMap<>();
    private final Map<String, Long> heardNs = new HashMap<>();
    private boolean hasBegun;
    private long beganNs;
    private String gap = "";

    void update(final HttpActivity activity, final long nowNs) {
        if (!hasBegun) {
            hasBegun = true;
            beganNs = nowNs;
        }
        // A front end that joins late must not bring in responses from before the rollout.
        activity.totals()
                .forEach(
                        (source, total) ->
                                first.putIfAbsent(
                                        source,
                                        total.ageNs() > nowNs - beganNs
                                                ? total.stats()
                                                : HttpStats.ZERO));
        last.putAll(activity.totals());
        activity.frontEnds().forEach(id -> heardNs.put(id, nowNs));
        heardNs.values().removeIf(ns -> nowNs - ns >= GRACE_NS);
        gap =
                activity.unanswered().entrySet().stream()
                        .map(
                                one ->
                                        "HTTP figures of "
                                                + one.getKey()
                                                + " are missing: "
                                                + one.getValue())
                        .findFirst()
                        .orElse(
                                activity.frontEnds().containsAll(heardNs.keySet())
                                        ? ""
                                        : "a front end has stopped reporting its HTTP figures");
    }

    /** Says why the last update lacks a front end that may be serving, or returns an empty text. */
    String gap() {
        return gap;
    }

    HttpStats total(final int version) {
        return last.entrySet().stream()
                .filter(source -> source.getValue().version() == version)
                .map(source -> source.getValue().stats().minus(first.get(source.getKey())))
                .reduce(HttpStats.ZERO, HttpStats::plus);
    }
}
