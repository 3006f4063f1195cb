package io.berth.text;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Durations as flags and settings spell them. The parsers of the JDK and Agrona know no {@code 5m}.
 */
public final class DurationText {
    private static final Pattern FORM =
            Pattern.compile("(\\d{1,15})\\s*(?:(ns|us|ms|s|m|h)|(sec|second|min|minute|hour)s?)");

    private DurationText() {}

    /** Returns nothing unless the text is a whole number with a unit in lower case. */
    public static Optional<Duration> parse(final String text) {
        final Matcher form = FORM.matcher(text.strip());
        if (!form.matches()) {
            return Optional.empty();
        }
        final ChronoUnit unit =
                switch (form.group(2) == null ? form.group(3).substring(0, 1) : form.group(2)) {
                    case "ns" -> ChronoUnit.NANOS;
                    case "us" -> ChronoUnit.MICROS;
                    case "ms" -> ChronoUnit.MILLIS;
                    case "s" -> ChronoUnit.SECONDS;
                    case "m" -> ChronoUnit.MINUTES;
                    default -> ChronoUnit.HOURS;
                };
        return Optional.of(Duration.of(Long.parseLong(form.group(1)), unit));
    }
}
