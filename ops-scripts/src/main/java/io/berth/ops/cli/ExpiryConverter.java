package io.berth.ops.cli;

import io.berth.front.access.AccessKeys;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a future time: a duration from now, a date, or a time with an offset. */
public final class ExpiryConverter implements ITypeConverter<Instant> {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,6}) *([smhd])");

    @Override
    public Instant convert(final String written) {
        final String text = written.strip().toLowerCase(Locale.ROOT);
        final Matcher duration = DURATION.matcher(text);
        final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        final Instant time =
                duration.matches() ? now.plus(length(duration)) : AccessKeys.parseTime(text);
        if (time == null) {
            throw new TypeConversionException(
                    "'"
                            + written
                            + "' is not a duration such as 12h or 90d, a date such as 2030-01-31, or a time such as 2030-01-31T12:00:00Z");
        }
        if (!time.isAfter(now)) {
            throw new TypeConversionException("'" + written + "' is not in the future");
        }
        return time;
    }

    private static Duration length(final Matcher duration) {
        final long number = Long.parseLong(duration.group(1));
        return switch (duration.group(2)) {
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofDays(number);
        };
    }

    /** For a key that can never be added again once it has expired. */
    public static final class OfKey implements ITypeConverter<Instant> {
        @Override
        public Instant convert(final String written) {
            if (written.strip().matches("\\d+ *M")) {
                throw new TypeConversionException(
                        "'" + written + "' is ambiguous: write minutes as 3m, and months as 90d");
            }
            return new ExpiryConverter().convert(written);
        }
    }
}
