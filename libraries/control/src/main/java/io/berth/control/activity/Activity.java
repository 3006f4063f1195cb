package io.berth.control.activity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The response to an {@link ActivityQuery}. Workers keep these figures in memory, so a worker that
 * ends takes its share with it.
 *
 * @param versions the versions that had a call or a start in the last hour.
 * @param minutes their sum for each of the last 60 minutes, the current one last.
 * @param unanswered the reason for each worker whose figures are missing.
 */
public record Activity(
        List<VersionActivity> versions, List<CallStats> minutes, Map<String, String> unanswered) {
    public static final int MINUTES = 60;

    /** Adds up the responses of several workers. */
    public static final class Sum {
        private final Map<List<Object>, VersionActivity> versions = new LinkedHashMap<>();
        private final List<CallStats> minutes =
                new ArrayList<>(Collections.nCopies(MINUTES, CallStats.ZERO));

        public void add(final Activity part) {
            for (final VersionActivity one : part.versions) {
                versions.merge(
                        List.of(one.tenant(), one.function(), one.version()),
                        one,
                        VersionActivity::plus);
            }
            for (int i = 0; i < Math.min(MINUTES, part.minutes.size()); i++) {
                minutes.set(i, minutes.get(i).plus(part.minutes.get(i)));
            }
        }

        public Activity result(final Map<String, String> unanswered) {
            return new Activity(List.copyOf(versions.values()), List.copyOf(minutes), unanswered);
        }
    }
}
