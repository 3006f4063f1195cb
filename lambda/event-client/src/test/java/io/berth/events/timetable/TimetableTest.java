package io.berth.events.timetable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.Target;
import java.time.Instant;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Expected times are in UTC, and leave out the year 2027 and midnight. */
class TimetableTest {
    /** A Friday. */
    private static final long CREATED_MS = ms("01-01T00:07");

    private static long ms(final String time) {
        return Instant.parse("2027-" + time + ":00Z").toEpochMilli();
    }

    private static Timetable of(
            final String expression, final String zone, final long startMs, final long endMs) {
        return Timetable.of(
                new Schedule(
                        "default",
                        "s",
                        Target.of("shop", "f"),
                        expression,
                        zone,
                        startMs,
                        endMs,
                        false,
                        "",
                        false,
                        "token",
                        ""),
                CREATED_MS);
    }

    private static void assertTimes(
            final String expected, final Timetable times, final long fromMs) {
        final StringJoiner actual = new StringJoiner(" ");
        long dueMs = fromMs;
        for (int i = expected.split(" ").length; i > 0; i--) {
            dueMs = times.after(dueMs);
            actual.add(
                    dueMs == ScheduleInfo.NEVER
                            ? "never"
                            : Instant.ofEpochMilli(dueMs)
                                    .toString()
                                    .replaceAll("^2027-|(T00:00)?:00Z", ""));
        }
        assertEquals(expected, actual.toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "at(2027-05-06T07:08:09)|05-06T07:08:09Z never never",
                "rate(1 minute)|01-01T00:07 01-01T00:08",
                "rate(5 hours)|01-01T00:07 01-01T05:07",
                "rate(999999999 days)|01-01T00:07 never",
                "cron(*/25 * * * ? *)|01-01T00:25 01-01T00:50 01-01T01:00",
                "cron(10/30,5 3-3 * * ? *)|01-01T03:05 01-01T03:10 01-01T03:40 01-02T03:05",
                "cron(0/60 * * * ? *)|01-01T01:00 01-01T02:00",
                "cron(*/60 */24 * * ? *)|01-02 01-03",
                "cron(5,15/60 3-23/24 * * ? *)|01-01T03:05 01-01T03:15 01-02T03:05",
                "cron(0/24 1 * * ? *)|01-01T01:00 01-01T01:24",
                "cron(0 21-2/2 * * ? *)|01-01T01:00 01-01T21:00 01-01T23:00",
                "cron(0 0 ? * mon-wed *)|01-04 01-05 01-06 01-11",
                "cron(0 0 ? * FRI-MON *)|01-02 01-03 01-04 01-08",
                "cron(0 0 ? * 1,7 *)|01-02 01-03 01-09",
                "cron(0 0 ? * */3 *)|01-02 01-03 01-06 01-09",
                "cron(0 0 */15 * ? *)|01-16 01-31 02-01",
                "cron(0 0 1 JUL,DEC-FEB ? *)|02-01 07-01 12-01 2028-01-01",
                "cron(0 0 15,L * ? *)|01-15 01-31 02-15 02-28",
                "cron(0 0 L-29 * ? *)|01-02 03-02 04-01",
                "cron(0 0 LW * ? *)|01-29 02-26 03-31",
                "cron(0 0 1W 5-8 ? *)|05-03 06-01 07-01 08-02",
                "cron(0 0 31W * ? *)|01-29 03-31 05-31 07-30",
                "cron(0 0 ? * 6L *)|01-29 02-26 03-26 04-30",
                "cron(0 0 ? * FRIL *)|01-29 02-26",
                "cron(0 0 ? * L *)|01-02 01-09",
                "cron(0 0 ? * SUN#1 *)|01-03 02-07",
                "cron(0 0 ? * 2#5 *)|03-29 05-31",
                "cron(0 0 29 2 ? 2096-2104)|2096-02-29 2104-02-29 never",
                "cron(0 0 1 1 ? 2099/100)|2099-01-01 2199-01-01 never",
                "cron(* * 30 2 ? *)|never",
                "cron(* * * * ? 2020)|never"
            })
    void shouldFindTheDueTimes(final String expression, final String expected) {
        assertTimes(expected, of(expression, "UTC", 0, 0), CREATED_MS - 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cron(30 2 * * ? *)|03-27T00:00|03-27T01:30 03-29T00:30",
                "cron(30 2 * * ? *)|10-31T00:00|10-31T00:30 11-01T01:30",
                "cron(30 * * * ? *)|10-31T01:10|10-31T02:30",
                "cron(* 2 ? 3 1L *)|01-01T00:00|never",
                "rate(1 day)|03-28T00:00|03-28T00:07 03-29T00:07",
                "at(2027-03-28T02:30:00)|01-01T00:00|03-28T01:30 never",
                "at(2027-10-31T02:30:00)|01-01T00:00|10-31T00:30 never"
            })
    void shouldFollowDaylightSavingTime(
            final String expression, final String from, final String expected) {
        assertTimes(expected, of(expression, "Europe/Paris", 0, 0), ms(from));
    }

    @ParameterizedTest
    @CsvSource({"rate(1 day)", "cron(0 0 * * ? *)"})
    void shouldIncludeTheStartAndTheEnd(final String expression) {
        final Timetable times = of(expression, "UTC", ms("06-01T00:00"), ms("06-03T00:00"));
        assertTimes("06-01 06-02 06-03 never", times, Long.MIN_VALUE);
        assertFalse(times.isOneTime());
    }

    @ParameterizedTest
    @CsvSource({"2020-01-01", "2030-01-01"})
    void shouldIgnoreTheStartAndTheEndOfAOneTimeSchedule(final String day) {
        final Timetable times =
                of("at(" + day + "T00:00:00)", "UTC", ms("06-01T00:00"), ms("06-03T00:00"));
        assertTimes(day + " never", times, 0);
        assertTrue(times.isOneTime());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "daily|Use at(",
                "rate(0 minutes)|Use at(",
                "rate(30 seconds)|minutes, hours or days",
                "at(2027-02-30T00:00:00)|FEBRUARY 30",
                "cron(0 9 * * *)|six fields",
                "cron(0 9 * * * *)|Exactly one",
                "cron(0 9 ? * ? *)|Exactly one",
                "cron(60 9 * * ? *)|[0, 59]",
                "cron(60/60 9 * * ? *)|[0, 59]",
                "cron(0/600 9 * * ? *)|Period 600",
                "cron(0 24/2 * * ? *)|[0, 23]",
                "cron(0 1-24/2 * * ? *)|[0, 23]",
                "cron(0 9 ? * 0 *)|[1, 7]",
                "cron(0 9 0W * ? *)|[1, 31]",
                "cron(*/0 9 * * ? *)|minutes field",
                "cron(0 L * * ? *)|hours field",
                "cron(0 9 1-L * ? *)|day-of-month field",
                "cron(0 9 ? * 2#6 *)|day-of-week field"
            })
    void shouldSayWhyAnExpressionIsInvalid(final String expression, final String cause) {
        final String message =
                assertThrows(IllegalArgumentException.class, () -> of(expression, "UTC", 0, 0))
                        .getMessage();
        assertTrue(message.startsWith("Invalid Schedule Expression " + expression + ". "), message);
        assertTrue(message.contains(cause), message);
    }

    @Test
    void shouldRefuseAnUnknownZoneInOneLine() {
        assertEquals(
                "Invalid time zone New York. Use a name such as Europe/Paris or UTC.",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> of("rate(1 day)", "New\nYork", 0, 0))
                        .getMessage());
    }

    @ParameterizedTest
    @CsvSource({"0/60 *,true", "0 */24,true", "0/24 *,false", "0 0,false"})
    void shouldRecogniseTheStepsThatOlderMembersCannotRead(
            final String time, final boolean isFull) {
        assertEquals(isFull, Timetable.hasFullStep("cron(" + time + " */24 * ? *)"));
    }
}
