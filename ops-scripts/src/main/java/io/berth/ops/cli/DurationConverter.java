package io.berth.ops.cli;

import io.berth.text.DurationText;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as 250us, 500ms, 10s, 5m and 1h, up to 24 h. */
public final class DurationConverter implements ITypeConverter<Duration> {

    private static final Duration LONGEST = Duration.ofHours(24);

    @Override
    public Duration convert(final String text) {
        final Duration duration = parse(text);
        if (duration.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("'" + text + "' is longer than 24h");
        }
        return duration;
    }

    private static Duration parse(final String text) {
        // Longer numbers would overflow the callers' milliseconds.
        return DurationText.parse(text.equals("0") ? "0s" : text)
                .filter(any -> !text.matches(".*\\d{10}.*"))
                .orElseThrow(
                        () ->
                                new TypeConversionException(
                                        "'"
                                                + text
                                                + "' is not a duration such as 500ms, 2s or 5m"));
    }

    /** Parses a deadline from 1 ms to 24 h. A bare number means seconds. */
    public static final class OfDeadline implements ITypeConverter<Duration> {
        private static final Duration SHORTEST = Duration.ofMillis(1);

        @Override
        public Duration convert(final String text) {
            final Duration deadline =
                    new DurationConverter().convert(text.matches("\\d{1,9}") ? text + "s" : text);
            if (deadline.compareTo(SHORTEST) < 0) {
                throw new TypeConversionException("'" + text + "' is shorter than 1ms");
            }
            return deadline;
        }
    }

    /** Parses a duration of up to 168 h. A bare number means seconds. */
    public static final class OfLength implements ITypeConverter<Duration> {
        private static final Pattern SECONDS = Pattern.compile("(\\d{1,6})");
        private static final Pattern HOURS = Pattern.compile("(\\d{1,3})h");
        private static final Duration LONGEST = Duration.ofHours(168);

        @Override
        public Duration convert(final String text) {
            final Matcher seconds = SECONDS.matcher(text);
            final Matcher hours = HOURS.matcher(text);
            final Duration length =
                    seconds.matches()
                            ? Duration.ofSeconds(Long.parseLong(seconds.group(1)))
                            : hours.matches()
                                    ? Duration.ofHours(Long.parseLong(hours.group(1)))
                                    : new DurationConverter().convert(text);
            if (length.compareTo(LONGEST) > 0) {
                throw new TypeConversionException("'" + text + "' is longer than 168h");
            }
            return length;
        }
    }

    /** Parses a delay, which may be longer than 24 h and may be given in days. */
    public static final class OfDelay implements ITypeConverter<Duration> {
        private static final Pattern DAYS = Pattern.compile("(\\d{1,9})d");

        @Override
        public Duration convert(final String text) {
            final Matcher days = DAYS.matcher(text);
            return days.matches() ? Duration.ofDays(Long.parseLong(days.group(1))) : parse(text);
        }
    }

    /** Parses a duration for which {@code off} means zero. */
    public static final class OrOff implements ITypeConverter<Duration> {
        @Override
        public Duration convert(final String text) {
            return text.equalsIgnoreCase("off")
                    ? Duration.ZERO
                    : new DurationConverter().convert(text);
        }
    }
}
