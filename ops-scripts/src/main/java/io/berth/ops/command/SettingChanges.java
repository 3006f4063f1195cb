package io.berth.ops.command;

import io.berth.ops.output.ReportText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reports what a command changed: each setting with its new and its previous value. */
final class SettingChanges {
    /** The settings of a tenant, by the keys of its report. */
    static final List<String> TENANT =
            List.of("concurrencyLimit", "weight", "maxQueued", "memoryQuotaMb", "codeQuotaMb");

    private SettingChanges() {}

    /** A line for each of the keys whose values differ; one line where none does. */
    static List<String> between(
            final Map<String, Object> before,
            final Map<String, Object> after,
            final Iterable<String> keys) {
        final List<String> lines = new ArrayList<>();
        for (final String key : keys) {
            if (!Objects.equals(before.get(key), after.get(key))) {
                lines.add(
                        String.format(
                                "changed: %s is %s, was %s",
                                key, text(after.get(key)), text(before.get(key))));
            }
        }
        return lines.isEmpty() ? List.of("nothing changed") : lines;
    }

    private static String text(final Object value) {
        return value == null || "".equals(value) ? "none" : ReportText.of(value);
    }
}
