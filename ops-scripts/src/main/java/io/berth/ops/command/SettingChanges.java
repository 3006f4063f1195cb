package io.berth.ops.command;

import io.berth.control.Sha256;
import io.berth.ops.output.ReportText;
import io.berth.schemas.protocol.SandboxKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Says what a command changed: each setting with the value that it has and the one it had. */
final class SettingChanges {
    /** What an operator sets of a function, by the keys of its report. */
    static final List<String> FUNCTION =
            List.of(
                    "kind",
                    "code",
                    "content",
                    "timeoutMs",
                    "keepAliveMs",
                    "expectedStartUpMs",
                    "memoryMb",
                    "perSandbox",
                    "reservedConcurrency",
                    "maxQueued",
                    "provisionedRequested",
                    "scaleUpSize",
                    "labels",
                    "bookings",
                    "bookingsAllowed");

    /** The same of a tenant. */
    static final List<String> TENANT =
            List.of("concurrencyLimit", "weight", "maxQueued", "memoryQuotaMb", "codeQuotaMb");

    private static final int DIGITS_SHOWN = 12;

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
                                nameOf(key, after), text(after.get(key)), text(before.get(key))));
            }
        }
        return lines.isEmpty() ? List.of("nothing changed") : lines;
    }

    /** The digest of a process function changes with more than its files. */
    private static String nameOf(final String key, final Map<String, Object> report) {
        return "code".equals(key) && SandboxKind.PROCESS.name().equals(report.get("kind"))
                ? "code with handler and environment"
                : key;
    }

    private static String text(final Object value) {
        if (value instanceof String digest && Sha256.isDigest(digest)) {
            return digest.substring(0, DIGITS_SHOWN);
        }
        return value == null || "".equals(value) ? "none" : ReportText.of(value);
    }
}
