package io.berth.control.activity;

import java.util.HashMap;
import java.util.Map;

/**
 * What one version of a function has been doing.
 *
 * @param version the published version, or 0 for {@code $LATEST}.
 * @param recent the last {@link #RECENT_MS}.
 * @param hour the last hour.
 * @param totals running totals by an ID of their source. It is empty unless the query named the
 *     function.
 */
public record VersionActivity(
        String tenant,
        String function,
        int version,
        CallStats recent,
        CallStats hour,
        Map<String, CallStats> totals) {
    public static final long RECENT_MS = 10_000;

    /** Adds another worker's figures for the same version. */
    public VersionActivity plus(final VersionActivity other) {
        final Map<String, CallStats> all = new HashMap<>(totals);
        all.putAll(other.totals);
        return new VersionActivity(
                tenant, function, version, recent.plus(other.recent), hour.plus(other.hour), all);
    }
}
