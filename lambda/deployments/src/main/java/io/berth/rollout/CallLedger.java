package io.berth.rollout;

import io.berth.control.activity.Activity;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.VersionActivity;
import io.berth.control.requests.HttpActivity;
import java.util.HashMap;
import java.util.Map;

/**
 * The running totals of two versions. It remembers each source's last total, so the sums never fall
 * when a worker ends or does not respond. Not thread-safe.
 */
final class CallLedger {
    private final int oldVersion;
    private final int newVersion;
    private final Map<String, CallStats> ofOld = new HashMap<>();
    private final Map<String, CallStats> ofNew = new HashMap<>();
    private final HttpLedger http = new HttpLedger();
    private Map<String, String> unanswered = Map.of();

    CallLedger(final int oldVersion, final int newVersion) {
        this.oldVersion = oldVersion;
        this.newVersion = newVersion;
    }

    void update(final Activity activity) {
        unanswered = activity.unanswered();
        for (final VersionActivity one : activity.versions()) {
            if (one.version() == oldVersion) {
                ofOld.putAll(one.totals());
            } else if (one.version() == newVersion) {
                ofNew.putAll(one.totals());
            }
        }
    }

    void update(final HttpActivity activity, final long nowNs) {
        http.update(activity, nowNs);
    }

    /** Returns whether all workers and front ends have contributed to the last update. */
    boolean isComplete() {
        return unanswered.isEmpty() && http.gap().isEmpty();
    }

    /** Says why the last update was not complete. */
    String gap() {
        if (unanswered.isEmpty()) {
            return http.gap();
        }
        final Map.Entry<String, String> worker = unanswered.entrySet().iterator().next();
        return "worker " + worker.getKey() + " does not respond: " + worker.getValue();
    }

    Comparison totals() {
        return new Comparison(
                new Comparison.Conduct(sum(ofOld), http.total(oldVersion)),
                new Comparison.Conduct(sum(ofNew), http.total(newVersion)));
    }

    private static CallStats sum(final Map<String, CallStats> sources) {
        return sources.values().stream().reduce(CallStats.ZERO, CallStats::plus);
    }
}
