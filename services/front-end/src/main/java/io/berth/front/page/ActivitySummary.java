package io.berth.front.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.berth.control.activity.Activity;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.VersionActivity;
import io.berth.wire.Qualifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * An {@link Activity} without its histograms, which would make up most of a response.
 *
 * @param rows one for each function or, if one function was asked for, for each of its versions.
 * @param minutes the last hour, the current minute last.
 */
record ActivitySummary(
        Figures recent,
        Figures hour,
        List<Row> rows,
        List<Figures> minutes,
        Map<String, String> unanswered) {
    /**
     * A function or a version.
     *
     * @param failingVersion the version with the most failed starts in the last hour.
     */
    record Row(String name, Figures recent, Figures hour, int failingVersion) {}

    /** The figures of {@link CallStats}. Those that are 0 are omitted. */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    record Figures(
            long calls,
            long errors,
            long timeouts,
            long coldStarts,
            long failedStarts,
            long meanNs,
            long p99Ns,
            long cpuNs,
            long peakMemoryBytes) {
        static Figures of(final CallStats stats) {
            return new Figures(
                    stats.invocations(),
                    stats.errors(),
                    stats.timeouts(),
                    stats.coldStarts(),
                    stats.failedStarts(),
                    stats.meanNs(),
                    stats.quantileNs(0.99),
                    stats.cpuNs(),
                    stats.peakMemoryBytes());
        }
    }

    static ActivitySummary of(final Activity activity, final boolean isByVersion) {
        final Map<String, List<VersionActivity>> groups = new LinkedHashMap<>();
        for (final VersionActivity one : activity.versions()) {
            groups.computeIfAbsent(
                            isByVersion ? Qualifier.nameOf(one.version()) : one.function(),
                            name -> new ArrayList<>())
                    .add(one);
        }
        final List<Row> rows = new ArrayList<>();
        groups.forEach((name, versions) -> rows.add(rowOf(name, versions)));
        return new ActivitySummary(
                sum(activity.versions(), VersionActivity::recent),
                sum(activity.versions(), VersionActivity::hour),
                rows,
                activity.minutes().stream().map(Figures::of).toList(),
                activity.unanswered());
    }

    private static Row rowOf(final String name, final List<VersionActivity> versions) {
        return new Row(
                name,
                sum(versions, VersionActivity::recent),
                sum(versions, VersionActivity::hour),
                Collections.max(
                                versions,
                                Comparator.comparingLong(one -> one.hour().failedStarts()))
                        .version());
    }

    private static Figures sum(
            final List<VersionActivity> versions,
            final Function<VersionActivity, CallStats> period) {
        return Figures.of(versions.stream().map(period).reduce(CallStats.ZERO, CallStats::plus));
    }
}
