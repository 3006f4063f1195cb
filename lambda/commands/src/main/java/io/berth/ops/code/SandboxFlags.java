package io.berth.ops.code;

import io.berth.errors.UserError;
import io.berth.functions.DeclaredOptions;
import io.berth.manifest.LogSettings;
import io.berth.ops.cli.MegabytesConverter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options for a function's sandbox. An omitted option leaves its setting unchanged. */
public final class SandboxFlags {
    private static final String ANY = "any";
    private static final int MAX_GROUP_LENGTH = 512;

    /** Other common names of architectures and log levels. */
    private static final Map<String, String> SYNONYMS =
            Map.of(
                    "amd64", "x86_64",
                    "x86-64", "x86_64",
                    "x64", "x86_64",
                    "aarch64", "arm64",
                    "warning", "WARN",
                    "critical", "FATAL");

    @Option(
            names = "--layer",
            paramLabel = "NAME:VERSION",
            description =
                    "A layer to unpack at /opt; repeatable, up to 5. The given layers replace the function's current ones, and --layer '' removes all.")
    private List<String> layers;

    @Option(
            names = "--architecture",
            paramLabel = "NAME",
            description =
                    "The processor that the code is built for: x86_64, arm64 or any (new functions: any).")
    private String architecture;

    @Option(
            names = "--ephemeral-storage",
            paramLabel = "MB",
            converter = MegabytesConverter.class,
            description = "The size of /tmp in MB, 512 to 10240 (new functions: 512).")
    private Integer tmpMb;

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description = "The format of the function's log: text or json (new functions: text).")
    private String logFormat;

    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            description =
                    "The lowest level of the function's own lines in a JSON log: trace, debug, info, warn, error or fatal (new functions: info).")
    private String logLevel;

    @Option(
            names = "--system-log-level",
            paramLabel = "LEVEL",
            description =
                    "The lowest level of the platform's lines in a JSON log: debug, info or warn (new functions: info).")
    private String systemLogLevel;

    @Option(
            names = "--log-group",
            paramLabel = "NAME",
            description =
                    "The log group name that the function sees (new functions: /aws/lambda/NAME).")
    private String logGroup;

    /**
     * Sets the given options, apart from the layers.
     *
     * @throws UserError if a value is invalid.
     */
    public void applyTo(final DeclaredOptions options) {
        if (architecture != null) {
            options.set(draft -> draft.architecture = architecture().orElse(""));
        }
        if (tmpMb != null) {
            options.set(draft -> draft.tmpMb = tmpMb);
        }
        if (logFormat != null || hasLevel() || logGroup != null) {
            final LogSettings logging = logging(options);
            options.set(draft -> draft.logging = logging);
        }
    }

    /** Returns the names of the wanted layers, or null if the layers stay as they are. */
    public List<String> layers() {
        return layers == null
                ? null
                : layers.stream()
                        .flatMap(names -> Stream.of(names.split("[,\\s]+")))
                        .filter(name -> !name.isEmpty())
                        .toList();
    }

    private boolean hasLevel() {
        return logLevel != null || systemLogLevel != null;
    }

    private LogSettings logging(final DeclaredOptions options) {
        final LogSettings former = options.declared().logging();
        final String group = logGroup == null ? former.group() : options.logGroup(logGroup.strip());
        if (logGroup != null
                && (group.length() > MAX_GROUP_LENGTH || !group.matches("[\\w./#-]*"))) {
            throw new UserError(
                    "--log-group takes at most 512 letters, digits and the characters . - _ / #");
        }
        final boolean isJson =
                logFormat == null
                        ? former.isJson()
                        : oneOf("--log-format", logFormat, List.of("text", "json")).equals("json");
        if (!isJson && hasLevel()) {
            throw new UserError("log levels apply only to JSON logs: add --log-format json");
        }
        final LogSettings base = isJson ? former : LogSettings.TEXT;
        return new LogSettings(
                isJson,
                logLevel == null
                        ? base.applicationLevel()
                        : oneOf("--log-level", logLevel, DeclaredOptions.APPLICATION_LEVELS),
                systemLogLevel == null
                        ? base.systemLevel()
                        : oneOf(
                                "--system-log-level",
                                systemLogLevel,
                                DeclaredOptions.SYSTEM_LEVELS),
                group);
    }

    private static String oneOf(final String option, final String given, final List<String> known) {
        final String word = given.strip().toLowerCase(Locale.ROOT);
        return known.stream()
                .filter(SYNONYMS.getOrDefault(word, word)::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(
                        () ->
                                new UserError(
                                        "%s must be one of %s, not '%s'"
                                                .formatted(
                                                        option,
                                                        String.join(", ", known)
                                                                .toLowerCase(Locale.ROOT),
                                                        given)));
    }

    /** Returns the architecture, if one was chosen. */
    public Optional<String> architecture() {
        return Optional.ofNullable(architecture)
                .map(typed -> oneOf("--architecture", typed, List.of("x86_64", "arm64", ANY)))
                .filter(name -> !name.equals(ANY));
    }
}
