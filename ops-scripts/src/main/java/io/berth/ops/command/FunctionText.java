package io.berth.ops.command;

import io.berth.catalog.Catalog;
import io.berth.client.FunctionInfo;
import io.berth.json.Json;
import io.berth.ops.admin.Reports;
import io.berth.ops.output.ReportText;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.text.PlainText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Formats the JSON report of a function as text. */
public final class FunctionText {
    private static final int DIGEST_DIGITS = 12;

    /** A key of the report, and its label in the text. */
    public record Field(String key, String label) {}

    private static final List<Field> CODE =
            List.of(
                    new Field("kind", "kind"),
                    new Field("code", "code"),
                    new Field("content", "jar digest"));
    private static final List<Field> LIMITS =
            List.of(
                    new Field("memoryMb", "memory"),
                    new Field("timeoutMs", "timeout"),
                    new Field("keepAliveMs", "keep-alive"),
                    new Field("expectedStartUpMs", "expected start-up"),
                    new Field("perSandbox", "calls per sandbox"),
                    new Field("reservedConcurrency", "reserved concurrency"),
                    new Field("provisionedRequested", "provisioned concurrency"),
                    new Field("maxQueued", "queue limit"),
                    new Field("scaleUpSize", "scale-up limit"),
                    new Field("labels", "labels"),
                    new Field("bookings", "bookings"),
                    new Field("bookingsAllowed", "bookings allowed"));
    private static final List<Field> STATE =
            List.of(
                    new Field("inFlight", "calls in flight"),
                    new Field("queued", "calls queued"),
                    new Field("queuedFor", "reason for queueing"),
                    new Field("spillOvers", "spillover calls"),
                    new Field("scaleUpTokens", "scale-up starts left"),
                    new Field("imageImport", "image import"),
                    new Field("startProblem", "start failure"));

    private FunctionText() {}

    /** Prints the sections on code, limits and state. */
    static void print(final Map<String, Object> report, final PrintStream out) {
        out.println(
                "function %s/%s, revision %s"
                        .formatted(
                                report.get("tenant"), report.get("name"), report.get("version")));
        out.printf("%nCode%n");
        Stream.concat(CODE.stream(), Platform.INSTALLED.codeReports().fields())
                .filter(field -> !"".equals(report.get(field.key)))
                .filter(
                        field ->
                                !report.containsKey("image")
                                        || !List.of().equals(report.get(field.key)))
                .forEach(field -> row(field, report, out));
        out.printf("%nLimits%n");
        LIMITS.forEach(field -> row(field, report, out));
        out.printf("%nState%n");
        row(
                "sandboxes",
                "%s idle, %s busy, %s starting"
                        .formatted(
                                report.get("sandboxesIdle"),
                                report.get("sandboxesBusy"),
                                report.get("sandboxesStarting")),
                out);
        row(
                "provisioned sandboxes",
                "%s allocated, %s available"
                        .formatted(
                                report.get("provisionedAllocated"),
                                report.get("provisionedAvailable")),
                out);
        if (report.containsKey("bookingsHeld")) {
            row(
                    "bookings",
                    "%s held, %s running"
                            .formatted(report.get("bookingsHeld"), report.get("bookingsRunning")),
                    out);
        }
        STATE.forEach(field -> row(field, report, out));
    }

    static void row(final String label, final String value, final PrintStream out) {
        out.printf("  %-24s %s%n", label, PlainText.printable(value));
    }

    private static void row(
            final Field field, final Map<String, Object> report, final PrintStream out) {
        if (report.containsKey(field.key)) {
            row(field.label, value(field.key, report), out);
        }
    }

    /** Returns a line for each setting that differs, or "nothing changed". */
    static List<String> changes(
            final FunctionInfo before, final FunctionInfo after, final Catalog catalog) {
        final CodeReports code = Platform.INSTALLED.codeReports();
        final Map<String, Object> was = Reports.of(before);
        final Map<String, Object> is = Reports.of(after);
        final boolean areProcesses =
                Stream.of(before, after)
                        .allMatch(one -> one.settings().kind() == SandboxKind.PROCESS);
        final List<String> lines = new ArrayList<>();
        Stream.concat(CODE.stream(), LIMITS.stream())
                .filter(field -> !Objects.equals(was.get(field.key), is.get(field.key)))
                .map(
                        field ->
                                areProcesses && "code".equals(field.key)
                                        ? code.changesOfCode(before, after, catalog)
                                        : "%s is %s, was %s"
                                                .formatted(
                                                        field.label,
                                                        value(field.key, is),
                                                        value(field.key, was)))
                .forEach(change -> lines.add("changed: " + change));
        if (after.settings().kind() == SandboxKind.HANDLER
                && !before.settings().code().equals(after.settings().code())) {
            code.changesOfJar(before, after, catalog)
                    .forEach(change -> lines.add("changed: " + change));
        }
        return lines.isEmpty() ? List.of("nothing changed") : lines;
    }

    private static String value(final String key, final Map<String, Object> report) {
        final Object value = report.get(key);
        if (value == null
                || "".equals(value)
                || Map.of().equals(value)
                || List.of().equals(value)) {
            return "none";
        }
        final String text = ReportText.of(value);
        return switch (key) {
            case "memoryMb", "ephemeralStorageMb" -> text + " MB";
            case "entryPoint", "command" -> Json.MAPPER.valueToTree(value).toString();
            case "archiveBytes" ->
                    report.containsKey("image")
                            ? PlainText.number((Long) value / 1e6) + " MB"
                            : PlainText.number((Long) value / 1e3) + " kB";
            case "timeoutMs", "keepAliveMs", "expectedStartUpMs" ->
                    PlainText.duration(Duration.ofNanos(Math.round((Double) value * 1e6)));
            case "environment", "layers" -> text.substring(1, text.length() - 1);
            case "bookingsAllowed" -> (Boolean) value ? "yes" : "no";
            case "code", "content" ->
                    text.matches("[0-9a-f]{64}") ? text.substring(0, DIGEST_DIGITS) : text;
            default -> text;
        };
    }
}
