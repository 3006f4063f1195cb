package io.berth.ops.join;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Words what keeps {@code init} or {@code join} from finishing. */
final class Obstacles {
    private static final int MAX_NAMED = 3;
    private static final String UNKNOWN_KEY =
            "the cluster does not know this key: an operator can authorise it with '[^']*'";

    private Obstacles() {}

    /** Joins lines of the form {@code fault: remedy} into one, which names each remedy once. */
    static String summary(final List<String> lines) {
        final Map<String, List<String>> faultsByRemedy = new LinkedHashMap<>();
        for (final String line : lines) {
            final int colon = line.lastIndexOf(": ");
            final int end = colon < 0 ? line.length() : colon;
            faultsByRemedy
                    .computeIfAbsent(line.substring(end), remedy -> new ArrayList<>())
                    .add(line.substring(0, end));
        }
        return faultsByRemedy.entrySet().stream()
                .map(group -> listed(group.getValue()) + group.getKey())
                .collect(Collectors.joining("; "));
    }

    private static String listed(final List<String> faults) {
        return faults.size() <= MAX_NAMED + 1
                ? String.join(", and ", faults)
                : "%s, and %s more paths fail likewise"
                        .formatted(
                                String.join(", ", faults.subList(0, MAX_NAMED)),
                                faults.size() - MAX_NAMED);
    }

    /**
     * The command has authorised the host's keys itself, so a refusal only comes from a node that
     * lags.
     */
    static String whileWaiting(final String obstacle) {
        return obstacle.replaceAll(UNKNOWN_KEY, "a node has not learnt this host's keys yet");
    }
}
