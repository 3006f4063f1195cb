package io.berth.ops.events;

import io.berth.config.TextFile;
import io.berth.errors.UserError;
import io.berth.events.Schedule;
import io.berth.events.Target;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ExpiryConverter;
import io.berth.ops.cli.InputFile;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The optional settings of a schedule. */
final class ScheduleOptions {
    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "Time zone of the expression, such as Europe/Paris (initially UTC).")
    private String zone;

    @Option(
            names = "--payload",
            paramLabel = "TEXT",
            description = "The payload (initially, or if empty: EventBridge's scheduled event).")
    private String payload;

    @Option(
            names = "--payload-file",
            paramLabel = "FILE",
            description = "Read the payload from a UTF-8 file of up to 256 kB.")
    private Path payloadFile;

    @Option(
            names = "--provisioned",
            paramLabel = "N",
            description = "Set the function's provisioned concurrency to N instead of invoking it.")
    private Integer sandboxes;

    @Option(
            names = "--start",
            paramLabel = "TIME",
            converter = Bound.class,
            description =
                    "Fire no earlier than this: 12h from now, 2030-01-31, 2030-01-31T12:00:00Z, or none.")
    private Long startMs;

    @Option(
            names = "--end",
            paramLabel = "TIME",
            converter = Bound.class,
            description = "Fire no later than this, in the same form as --start.")
    private Long endMs;

    @Option(
            names = "--enabled",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether the schedule fires (initially true).")
    private Boolean enabled;

    @Option(
            names = "--delete-when-done",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether the schedule is deleted after its last time (initially false).")
    private Boolean deletesItself;

    /** Reads a future time in milliseconds since 1970, or 0 for {@code none}. */
    static final class Bound implements ITypeConverter<Long> {
        @Override
        public Long convert(final String text) {
            return text.equals("none") ? 0 : new ExpiryConverter().convert(text).toEpochMilli();
        }
    }

    /** Returns the schedule with the given settings. A null argument keeps the value. */
    Schedule applyTo(final Schedule base, final Target target, final String expression) {
        return new Schedule(
                base.group(),
                base.name(),
                target == null ? base.target() : target,
                expression == null ? base.expression() : expression.strip(),
                zone == null ? base.zone() : zone,
                startMs == null ? base.startMs() : startMs,
                endMs == null ? base.endMs() : endMs,
                enabled == null ? base.enabled() : enabled,
                input(base.input()),
                deletesItself == null ? base.deletesItself() : deletesItself,
                base.token(),
                base.document(),
                sandboxes != null || base.provisions(),
                sandboxes == null ? base.sandboxes() : sandboxes);
    }

    private String input(final String stored) {
        if (payloadFile == null) {
            return payload == null ? stored : payload;
        }
        Checks.check(payload == null, "give only one of --payload and --payload-file");
        try {
            return TextFile.text(InputFile.read(payloadFile, Schedule.MAX_INPUT, "a payload"));
        } catch (final CharacterCodingException notText) {
            throw new UserError(payloadFile + " is not UTF-8 text", notText);
        }
    }
}
