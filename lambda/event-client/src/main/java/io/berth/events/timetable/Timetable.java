package io.berth.events.timetable;

import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The due times of a schedule, in milliseconds since 1970. It depends on the JDK's time zone
 * tables, so the state machine must not use it. Immutable.
 */
public final class Timetable {
    private static final Pattern AT =
            Pattern.compile("at\\((\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d(?::\\d\\d)?)\\)");
    private static final Pattern RATE =
            Pattern.compile("rate\\(0*([1-9]\\d{0,8}) ?(minute|hour|day)s?\\)");
    private static final Pattern CRON = Pattern.compile("cron\\((.*)\\)");
    private static final long LAST_MS = Instant.parse("9999-12-31T23:59:59Z").toEpochMilli();

    private final LongUnaryOperator next;
    private final long startMs;
    private final long endMs;
    private final boolean isOneTime;

    private Timetable(
            final LongUnaryOperator next,
            final long startMs,
            final long endMs,
            final boolean isOneTime) {
        this.next = next;
        this.startMs = startMs;
        this.endMs = endMs == 0 ? LAST_MS : endMs;
        this.isOneTime = isOneTime;
    }

    /**
     * Reads a schedule's expression, whether or not the schedule is enabled.
     *
     * @param createdAtMs the first due time of a rate that has no start.
     * @throws IllegalArgumentException if the expression or the time zone is invalid.
     */
    public static Timetable of(final Schedule schedule, final long createdAtMs) {
        final ZoneId zone = zoneOf(schedule.zone());
        try {
            return parse(schedule, zone, createdAtMs);
        } catch (final IllegalArgumentException | DateTimeException invalid) {
            // The first sentence is EventBridge Scheduler's.
            throw refusal(
                    "Invalid Schedule Expression %s. %s.",
                    schedule.expression(), invalid.getMessage());
        }
    }

    private static Timetable parse(
            final Schedule schedule, final ZoneId zone, final long createdAtMs) {
        final Matcher at = AT.matcher(schedule.expression());
        if (at.matches()) {
            // A single time in the spring gap is moved past it, or the schedule would never fire.
            final Instant due = LocalDateTime.parse(at.group(1)).atZone(zone).toInstant();
            final long dueMs = Math.max(1, due.toEpochMilli());
            return new Timetable(wallMs -> wallMs < dueMs ? dueMs : ScheduleInfo.NEVER, 0, 0, true);
        }
        return new Timetable(
                recurring(schedule, zone, createdAtMs),
                schedule.startMs(),
                schedule.endMs(),
                false);
    }

    private static LongUnaryOperator recurring(
            final Schedule schedule, final ZoneId zone, final long createdAtMs) {
        final Matcher rate = RATE.matcher(schedule.expression());
        if (rate.matches()) {
            final TimeUnit unit = TimeUnit.valueOf(rate.group(2).toUpperCase(Locale.ROOT) + 'S');
            final long periodMs = unit.toMillis(Long.parseLong(rate.group(1)));
            final long firstMs = schedule.startMs() == 0 ? createdAtMs : schedule.startMs();
            return wallMs ->
                    wallMs < firstMs ? firstMs : wallMs + periodMs - (wallMs - firstMs) % periodMs;
        }
        final Matcher cron = CRON.matcher(schedule.expression());
        if (cron.matches()) {
            final CronTimes times = CronTimes.parse(cron.group(1));
            return wallMs -> inZone(times, zone, wallMs);
        }
        throw new IllegalArgumentException(
                "Use at(2030-01-31T09:00:00), cron(0 9 ? * MON-FRI *), or rate(5 minutes) with"
                        + " minutes, hours or days");
    }

    private static long inZone(final CronTimes times, final ZoneId zone, final long wallMs) {
        final LocalDateTime now = LocalDateTime.ofInstant(Instant.ofEpochMilli(wallMs), zone);
        for (LocalDateTime time = times.after(now); time != null; time = times.after(time)) {
            // A skipped time has no offset. A repeated one has two, of which the first counts.
            final List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
            if (!offsets.isEmpty()) {
                final long dueMs = time.toInstant(offsets.get(0)).toEpochMilli();
                if (dueMs > wallMs) {
                    return dueMs;
                }
            }
        }
        return ScheduleInfo.NEVER;
    }

    private static ZoneId zoneOf(final String name) {
        try {
            return ZoneId.of(name);
        } catch (final DateTimeException unknown) {
            throw refusal("Invalid time zone %s. Use a name such as Europe/Paris or UTC.", name);
        }
    }

    private static IllegalArgumentException refusal(final String format, final Object... values) {
        return new IllegalArgumentException(format.formatted(values).replaceAll("\\p{Cc}", " "));
    }

    /** Returns the first due time strictly after the given one, or {@link ScheduleInfo#NEVER}. */
    public long after(final long wallMs) {
        if (wallMs >= endMs) {
            return ScheduleInfo.NEVER;
        }
        final long dueMs = next.applyAsLong(Math.max(wallMs, startMs - 1));
        return dueMs <= endMs ? dueMs : ScheduleInfo.NEVER;
    }

    /** Returns whether the expression is {@code at(...)}, whose time is {@code after(0)}. */
    public boolean isOneTime() {
        return isOneTime;
    }

    /**
     * Returns whether the expression has a step of 60 minutes or 24 hours, which a store below
     * feature level 4 cannot read.
     */
    public static boolean hasFullStep(final String expression) {
        return expression.matches("cron\\(\\s*(\\S*/60|\\S+ +\\S*/24)\\b.*");
    }
}
