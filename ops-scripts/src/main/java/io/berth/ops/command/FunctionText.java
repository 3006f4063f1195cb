package io.berth.ops.command;

import io.berth.catalog.Catalog;
import io.berth.catalog.ImageOrigin;
import io.berth.client.FunctionInfo;
import io.berth.code.FunctionSetting;
import io.berth.code.ImageConfig;
import io.berth.code.Layer;
import io.berth.code.LogSettings;
import io.berth.code.Manifest;
import io.berth.code.SandboxOptions;
import io.berth.code.SecretReference;
import io.berth.errors.Failure;
import io.berth.json.Json;
import io.berth.ops.admin.Reports;
import io.berth.ops.output.ReportText;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.text.PlainText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Formats the JSON report of a function as text. */
final class FunctionText {
    private static final int DIGEST_DIGITS = 12;

    private record Field(String key, String label) {}

    private static final List<Field> CODE =
            List.of(
                    new Field("kind", "kind"),
                    new Field("code", "code"),
                    new Field("content", "jar digest"));
    private static final List<Field> MANIFEST =
            List.of(
                    new Field("runtime", "runtime"),
                    new Field("runtimeName", "runtime version"),
                    new Field("architecture", "architecture"),
                    new Field("handler", "handler"),
                    new Field("image", "image"),
                    new Field("imageDigest", "image digest"),
                    new Field("entryPoint", "entry point"),
                    new Field("command", "command"),
                    new Field("workingDirectory", "working directory"),
                    new Field("archiveBytes", "size (zipped)"),
                    new Field("layers", "layers"),
                    new Field("ephemeralStorageMb", "ephemeral storage"),
                    new Field("logFormat", "log format"),
                    new Field("logLevel", "log level"),
                    new Field("systemLogLevel", "system log level"),
                    new Field("logGroup", "log group"),
                    new Field("environment", "environment"));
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

    /** Adds the sandbox options to a report. Those that do not apply are empty. */
    static void addOptions(final SandboxOptions options, final Map<String, Object> report) {
        final LogSettings logging = options.logging();
        report.put("runtimeName", options.runtimeName());
        report.put("architecture", options.architecture());
        report.put("layers", options.layers().stream().map(Layer::title).toList());
        report.put("ephemeralStorageMb", options.tmpMb());
        report.put("logFormat", logging.isJson() ? "json" : "text");
        report.put("logLevel", logging.isJson() ? logging.applicationLevel() : "");
        report.put("systemLogLevel", logging.isJson() ? logging.systemLevel() : "");
        report.put("logGroup", logging.group());
        report.put("legacy", options.isLegacy());
    }

    /** Adds an image function's image, and the settings that override the image's own. */
    static void addImage(final Manifest manifest, final Map<String, Object> report) {
        final ImageOrigin origin = ImageOrigin.of(manifest);
        if (origin != null) {
            final ImageConfig config = ImageConfig.of(manifest);
            report.put("image", origin.uri());
            report.put("imageDigest", "sha256:" + origin.digest());
            report.put("entryPoint", config.entryPoint());
            report.put("command", config.command());
            report.put("workingDirectory", config.workingDirectory());
        }
    }

    /** Prints the sections on code, limits and state. */
    static void print(final Map<String, Object> report, final PrintStream out) {
        out.println(
                "function %s/%s, revision %s"
                        .formatted(
                                report.get("tenant"), report.get("name"), report.get("version")));
        out.printf("%nCode%n");
        Stream.concat(
                        Stream.concat(CODE.stream(), MANIFEST.stream()),
                        Stream.of(FunctionSetting.values())
                                .map(one -> new Field(one.jsonKey, one.label)))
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
                                        ? changedParts(
                                                manifestIfReadable(catalog, before),
                                                manifestIfReadable(catalog, after))
                                        : "%s is %s, was %s"
                                                .formatted(
                                                        field.label,
                                                        value(field.key, is),
                                                        value(field.key, was)))
                .forEach(change -> lines.add("changed: " + change));
        if (after.settings().kind() == SandboxKind.HANDLER
                && !before.settings().code().equals(after.settings().code())) {
            changesOfJar(before, after, catalog).forEach(change -> lines.add("changed: " + change));
        }
        return lines.isEmpty() ? List.of("nothing changed") : lines;
    }

    private static List<String> changesOfJar(
            final FunctionInfo before, final FunctionInfo after, final Catalog catalog) {
        try {
            final Manifest was = catalog.files.manifestOfJar(before.settings());
            final Manifest is = catalog.files.manifestOfJar(after.settings());
            final List<String> changes = new ArrayList<>();
            if ((was == null) != (is == null)) {
                changes.add(
                        is == null
                                ? "the jar is no longer stored in the cluster"
                                : "the jar is stored in the cluster");
            }
            changes.addAll(
                    changedVariables(
                            was == null ? Map.of() : was.environment(),
                            is == null ? Map.of() : is.environment()));
            return changes;
        } catch (final Failure ex) {
            return List.of("jar or environment");
        }
    }

    private static List<String> changedVariables(
            final Map<String, String> before, final Map<String, String> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .sorted()
                .filter(name -> !Objects.equals(before.get(name), after.get(name)))
                .map(name -> "variable " + name)
                .toList();
    }

    /** Hides the text around a variable's references to secrets, as any other value is hidden. */
    static String onlyReferences(final String value) {
        final List<String> references =
                SecretReference.allIn(value).stream().map(Object::toString).toList();
        return references.equals(List.of(value))
                ? value
                : "***" + String.join("***", references) + "***";
    }

    /** Names variables without their values, which may be secrets. */
    static String changedParts(final Manifest before, final Manifest after) {
        if (before == null || after == null) {
            return "code, handler or environment";
        }
        final List<String> parts = new ArrayList<>();
        if (!before.archive().equals(after.archive()) && !after.isImage()) {
            parts.add("code");
        }
        if (before.runtime() != after.runtime()) {
            parts.add("runtime");
        }
        if (!before.handler().equals(after.handler())) {
            parts.add("handler");
        }
        parts.addAll(changedOptions(before, after));
        Stream.of(FunctionSetting.values())
                .filter(setting -> !setting.in(before).equals(setting.in(after)))
                .forEach(setting -> parts.add(setting.label));
        parts.addAll(changedVariables(before.environment(), after.environment()));
        return parts.isEmpty()
                ? "settings that were made through the Lambda API"
                : String.join(", ", parts);
    }

    private static List<String> changedOptions(final Manifest before, final Manifest after) {
        final Map<String, Object> was = new HashMap<>();
        final Map<String, Object> is = new HashMap<>();
        addOptions(before.options(), was);
        addImage(before, was);
        addOptions(after.options(), is);
        addImage(after, is);
        final List<String> parts = new ArrayList<>();
        MANIFEST.stream()
                .filter(field -> !Objects.equals(was.get(field.key), is.get(field.key)))
                .forEach(field -> parts.add(field.label));
        if (before.options().isLegacy() != after.options().isLegacy()) {
            parts.add("compatibility with release 0.2");
        }
        return parts;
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
                            ? ImageOptions.megabytes((Long) value) + " MB"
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

    static Manifest manifestIfReadable(final Catalog catalog, final FunctionInfo function) {
        try {
            return catalog.files.manifestUnlessLost(function.settings());
        } catch (final Failure ex) {
            return null;
        }
    }
}
