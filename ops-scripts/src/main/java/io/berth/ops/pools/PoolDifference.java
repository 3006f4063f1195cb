package io.berth.ops.pools;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says how a pool changes. */
public final class PoolDifference {
    private PoolDifference() {}

    /**
     * Returns a line for each part that is added (+), changed (~) or removed (-). {@code before} is
     * null for a new pool.
     */
    public static List<String> between(final PoolSpec before, final PoolSpec after) {
        final Map<String, Map<String, Object>> old =
                before == null ? new HashMap<>() : new PoolText(before).parts();
        final List<String> lines = new ArrayList<>();
        new PoolText(after)
                .parts()
                .forEach(
                        (part, settings) -> {
                            final Map<String, Object> former = old.remove(part);
                            if (former == null) {
                                lines.add(
                                        "+ "
                                                + part
                                                + (settings.isEmpty()
                                                        ? ""
                                                        : ' ' + PoolText.flow(settings)));
                            } else if (!former.equals(settings)) {
                                lines.add("~ " + part + ": " + changes(former, settings));
                            }
                        });
        old.keySet().forEach(part -> lines.add("- " + part));
        return lines;
    }

    private static String changes(
            final Map<String, Object> before, final Map<String, Object> after) {
        return Stream.concat(after.keySet().stream(), before.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .map(
                        key ->
                                "%s from %s to %s"
                                        .formatted(
                                                key,
                                                textOf(before.get(key)),
                                                textOf(after.get(key))))
                .collect(Collectors.joining("; "));
    }

    private static String textOf(final Object value) {
        return value == null ? "the default" : PoolText.flow(value);
    }
}
