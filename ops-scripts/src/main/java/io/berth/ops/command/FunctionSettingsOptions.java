package io.berth.ops.command;

import io.berth.client.AdminClient;
import io.berth.client.FunctionSettings;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.MegabytesConverter;
import io.berth.ops.output.Choices;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import io.berth.wire.LabelText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options for a function's settings. An omitted option leaves its setting unchanged. */
public final class FunctionSettingsOptions extends SettingOptions {
    public static final int MAX_CODE_BYTES = 256;
    private static final int MAX_SCALE_UP = 1_000_000;
    private static final long NONE = -1;
    private static final Duration SHORTEST = Duration.ofMillis(1);

    @Option(
            names = "--handler",
            paramLabel = "HANDLER",
            description =
                    "The entry point: FILE.FUNCTION or a Java class (default: detected in the code). Without --code, JAR#CLASS runs that class inside the worker.")
    private String code;

    @Option(
            names = "--memory",
            paramLabel = "MB",
            converter = MegabytesConverter.class,
            description = "Memory of a sandbox in MB (new functions: 128).")
    private Integer memoryMb;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Timeout of one invocation, 1ms to 24h (new functions: 30s).")
    private Duration timeout;

    @Option(
            names = "--keep-alive",
            paramLabel = "DURATION",
            description = "How long an idle sandbox is kept, 1ms to 24h (new functions: 10m).")
    private Duration keepAlive;

    @Option(
            names = "--start-up",
            paramLabel = "DURATION",
            description =
                    "Expected start-up time of a sandbox; a synthetic function takes exactly this long (new functions: 250ms).")
    private Duration startUp;

    @Option(
            names = {"--reserved", "--reserved-concurrency"},
            paramLabel = "N",
            converter = NumberOrNone.class,
            description =
                    "Reserved concurrency: the number of concurrent calls guaranteed to this function, and also its maximum. 0 disables the function; 'none' removes the reservation (new functions: none).")
    private Long reserved;

    @Option(
            names = "--provisioned",
            paramLabel = "N",
            description =
                    "Provisioned concurrency: the number of sandboxes kept warm (new functions: 0).")
    private Integer provisioned;

    @Option(
            names = "--scale-up",
            paramLabel = "N",
            converter = NumberOrNone.class,
            description =
                    "Maximum number of sandboxes started per scale-up period, 1 to 1000000; 'none' uses the cluster's policy (new functions: none).")
    private Long scaleUp;

    @Option(
            names = "--label",
            paramLabel = "LABEL",
            description =
                    "Run only on workers with this label, such as gpu or disk=ssd. Repeatable; replaces all previous labels; '' removes them.")
    private List<String> labels;

    @Option(
            names = "--max-queued",
            paramLabel = "N",
            description = "Maximum number of queued calls (new functions: 1000).")
    private Integer maxQueued;

    @Option(
            names = "--bookings",
            paramLabel = "MODE",
            description =
                    "Whether clients may keep (book) a concurrency slot between calls: on, off, or auto, which is on if the timeout is at most 60s (new functions: auto).")
    private String bookings;

    @Option(
            names = "--per-sandbox",
            paramLabel = "N",
            description =
                    "Concurrent calls per sandbox, 1 to 64; they share its memory (new functions: 1).")
    private Integer perSandbox;

    /** Returns the handler, or null if the option was not given. */
    public String handler() {
        return code == null ? null : code.strip();
    }

    private boolean namesJar() {
        return code != null && code.contains("#");
    }

    int perSandbox(final int otherwise) {
        return given(perSandbox, otherwise);
    }

    BookingMode bookings(final BookingMode otherwise) {
        return bookings == null
                ? otherwise
                : Choices.find(BookingMode.class, bookings).orElseThrow();
    }

    /** Returns the base settings with the given options applied. */
    public FunctionSettings laidOn(final FunctionSettings base) {
        return base.with(
                s -> {
                    s.kind = namesJar() ? SandboxKind.HANDLER : s.kind;
                    s.code = namesJar() ? withContent(absolute(code)) : s.code;
                    s.timeoutNs = ns(timeout, s.timeoutNs);
                    s.keepAliveNs = ns(keepAlive, s.keepAliveNs);
                    s.expectedStartUpNs = ns(startUp, s.expectedStartUpNs);
                    s.memoryMb = given(memoryMb, s.memoryMb);
                    s.reservedConcurrency =
                            orNone(reserved, FunctionSettings.NONE_RESERVED, s.reservedConcurrency);
                    s.maxQueued = given(maxQueued, s.maxQueued);
                    s.provisionedConcurrency = given(provisioned, s.provisionedConcurrency);
                    s.scaleUpSize = (int) orNone(scaleUp, 0, s.scaleUpSize);
                    s.labels = labels == null ? s.labels : String.join(",", labels);
                });
    }

    private static long orNone(final Long value, final long none, final long otherwise) {
        return value == null ? otherwise : value == NONE ? none : value;
    }

    public void check() {
        Checks.check(
                bookings == null || Choices.find(BookingMode.class, bookings).isPresent(),
                "--bookings must be " + Choices.either(BookingMode.class));
        Checks.check(memoryMb == null || memoryMb >= 1, "--memory must be at least 1");
        Checks.check(
                timeout == null || timeout.compareTo(SHORTEST) >= 0,
                "--timeout must be at least 1ms");
        Checks.check(
                keepAlive == null || keepAlive.compareTo(SHORTEST) >= 0,
                "--keep-alive must be at least 1ms");
        Checks.range("--per-sandbox", perSandbox(1), 1, AdminClient.MAX_PER_SANDBOX);
        Checks.check(maxQueued == null || maxQueued >= 0, "--max-queued must not be negative");
        Checks.check(
                reserved == null || reserved < FunctionSettings.NONE_RESERVED,
                "--reserved must be 0 to 4294967294, or none");
        Checks.check(provisioned == null || provisioned >= 0, "--provisioned must not be negative");
        if (scaleUp != null && scaleUp != NONE) {
            Checks.range("--scale-up", scaleUp, 1, MAX_SCALE_UP);
        }
        Checks.check(
                labels == null || LabelText.isValid(String.join(",", labels)),
                "--label: " + LabelText.RULE);
        if (namesJar()) {
            Checks.check(
                    code.matches("[^#]+#[^#]+"),
                    "--handler must have the form path/of.jar#class.Name");
            Checks.check(
                    absolute(code).getBytes(StandardCharsets.UTF_8).length <= MAX_CODE_BYTES,
                    "--handler must not exceed "
                            + MAX_CODE_BYTES
                            + " bytes, including the jar's absolute path");
        }
    }

    /** Makes the jar's path absolute, because workers run in another directory. */
    private static String absolute(final String code) {
        final int hash = code.indexOf('#');
        final Path jar;
        try {
            jar = Path.of(code.substring(0, hash));
        } catch (final java.nio.file.InvalidPathException ex) {
            throw new UserError("--handler: '" + code + "' is not a valid path", ex);
        }
        return (Files.exists(jar) ? jar.toAbsolutePath() : jar) + code.substring(hash);
    }

    /** Adds the jar's digest if the jar is readable here, so that a changed jar is detected. */
    private static String withContent(final String absolute) {
        final Path jar = Path.of(absolute.substring(0, absolute.indexOf('#')));
        if (!Files.isRegularFile(jar) || !Files.isReadable(jar)) {
            return absolute;
        }
        try {
            final String code = CodeContent.add(absolute, CodeContent.of(jar));
            return code.getBytes(StandardCharsets.UTF_8).length <= MAX_CODE_BYTES ? code : absolute;
        } catch (final IOException ex) {
            throw new UserError("--handler: " + jar + " can't be read: " + ex, ex);
        }
    }

    /** Parses a non-negative number or {@code none}. */
    static final class NumberOrNone implements ITypeConverter<Long> {
        @Override
        public Long convert(final String text) {
            if ("none".equalsIgnoreCase(text.strip())) {
                return NONE;
            }
            if (!text.strip().matches("\\d{1,18}")) {
                throw new TypeConversionException("'" + text + "' is neither a number nor none");
            }
            return Long.parseLong(text.strip());
        }
    }
}
