package io.berth.node.member;

import io.berth.config.ProcessProperties;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;

/**
 * The schedule, location and retention of a node's automatic backups.
 *
 * @param intervalS the seconds between backups, or 0 to disable them.
 * @param at the UTC time of day to which the intervals are aligned.
 */
public record BackupSettings(long intervalS, LocalTime at, Path directory, int keep) {
    private static final String INTERVAL = "berth.backup.interval";
    private static final String AT = "berth.backup.at";

    public static BackupSettings read(final ProcessProperties properties, final Path nodeDir) {
        final Path directory = properties.path("berth.backup.dir");
        return new BackupSettings(
                intervalS(properties),
                at(properties.text(AT, "00:00")),
                directory == null
                        ? nodeDir.resolve("backups")
                        : directory.toAbsolutePath().normalize(),
                properties.number("berth.backup.keep", 8, 1, 10_000));
    }

    private static long intervalS(final ProcessProperties properties) {
        if (properties.text(INTERVAL, "").matches("(?i)off|0 ?[smh]?")) {
            return 0;
        }
        return TimeUnit.NANOSECONDS.toSeconds(
                properties.durationNs(
                        INTERVAL,
                        TimeUnit.HOURS.toNanos(6),
                        TimeUnit.SECONDS.toNanos(1),
                        TimeUnit.DAYS.toNanos(7)));
    }

    private static LocalTime at(final String text) {
        try {
            return LocalTime.parse(text.indexOf(':') == 1 ? '0' + text : text);
        } catch (final DateTimeParseException e) {
            throw ProcessProperties.bad(AT, text, "a time of the day in UTC, from 00:00 to 23:59");
        }
    }

    /** Returns the index of the interval that contains this time. Each interval gets one backup. */
    public long period(final long epochSecond) {
        return Math.floorDiv(epochSecond - at.toSecondOfDay(), intervalS);
    }
}
