package io.berth.front.events;

import io.berth.events.EventInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The events of one target that failed in the same way.
 *
 * @param function {@code NAME} or {@code NAME:QUALIFIER}.
 * @param error the error of the newest event.
 * @param events the newest first.
 */
record FailureGroup(String function, String condition, String error, List<Member> events) {
    /** Runtimes put request IDs, times and durations into errors that are otherwise equal. */
    private static final Pattern INCIDENTAL =
            Pattern.compile(
                    "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"
                            + "|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z?"
                            + "|\\d+\\.\\d+ (seconds|ms|s)\\b");

    /** One event of a group. */
    record Member(String id, long failedAtMs, int runs, int replays, int payloadBytes) {}

    /** Returns the groups, the largest first. */
    static List<FailureGroup> of(final List<EventInfo> failed) {
        final List<EventInfo> newestFirst = new ArrayList<>(failed);
        newestFirst.sort(Comparator.comparingLong(EventInfo::changedAtMs).reversed());
        final Map<List<String>, FailureGroup> groups = new LinkedHashMap<>();
        for (final EventInfo event : newestFirst) {
            final String function = event.target().qualifiedName();
            final String error = INCIDENTAL.matcher(event.error()).replaceAll("");
            groups.computeIfAbsent(
                            List.of(function, event.condition(), error),
                            key ->
                                    new FailureGroup(
                                            function,
                                            event.condition(),
                                            event.error(),
                                            new ArrayList<>()))
                    .events()
                    .add(
                            new Member(
                                    event.id().toString(),
                                    event.changedAtMs(),
                                    event.runs(),
                                    event.replays(),
                                    event.payloadBytes()));
        }
        return groups.values().stream()
                .sorted(Comparator.comparingInt(group -> -group.events().size()))
                .toList();
    }
}
