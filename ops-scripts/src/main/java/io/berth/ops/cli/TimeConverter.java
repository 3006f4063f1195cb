package io.berth.ops.cli;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a point in time: an age such as {@code 7d}, a date, or a date and time (default: UTC). */
public final class TimeConverter implements ITypeConverter<Instant> {
    private static final Pattern AGE = Pattern.compile("(\\d{1,6}) ?([SMHD])");
    private static final Map<String, Long> SECONDS =
            Map.of("S", 1L, "M", 60L, "H", 3_600L, "D", 86_400L);

    @Override
    public Instant convert(final String given) {
        final String text = given.strip().toUpperCase(Locale.ROOT);
        if (text.equals("NOW")) {
            return Instant.now();
        }
        final Matcher age = AGE.matcher(text);
        if (age.matches()) {
            return Instant.now()
                    .minus(
                            Duration.ofSeconds(
                                    Long.parseLong(age.group(1)) * SECONDS.get(age.group(2))));
        }
        final String time = text.replaceFirst(" +", "T");
        try {
            if (time.matches("\\d{4}-[^T]*")) {
                return LocalDate.parse(time).atStartOfDay().toInstant(ZoneOffset.UTC);
            }
            if (time.matches("\\d{4}-.*T[\\d:.]*")) {
                return LocalDateTime.parse(time).toInstant(ZoneOffset.UTC);
            }
            if (time.matches("\\d{4}-.*")) {
                return OffsetDateTime.parse(time).toInstant();
            }
        } catch (final DateTimeException ignored) {
            // The message below says which forms are understood.
        }
        throw new TypeConversionException(
                "'" + given + "' is not a time such as 90m, 7d, 2026-03-01 or 2026-03-01T06:00");
    }
}
