package io.berth.events.timetable;

import com.cronutils.model.Cron;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.field.CronField;
import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.constraint.FieldConstraints;
import com.cronutils.model.field.expression.And;
import com.cronutils.model.field.expression.Between;
import com.cronutils.model.field.expression.Every;
import com.cronutils.model.field.expression.FieldExpression;
import com.cronutils.model.field.expression.On;
import com.cronutils.model.field.value.SpecialChar;
import com.cronutils.parser.CronParser;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The local times that match the six fields of one of AWS's cron expressions. cron-utils parses
 * them. Its search is not used, because that fails for {@code 31W} and for ranges that wrap around.
 * Immutable.
 */
final class CronTimes {
    private static final int LAST_YEAR = 2199;
    private static final int WEEK = 7;
    private static final CronParser PARSER =
            new CronParser(
                    CronDefinitionBuilder.defineCron()
                            .withMinutes()
                            .and()
                            .withHours()
                            .and()
                            .withDayOfMonth()
                            .supportsL()
                            .supportsW()
                            .supportsLW()
                            .supportsQuestionMark()
                            .and()
                            .withMonth()
                            .and()
                            .withDayOfWeek()
                            .withValidRange(1, WEEK)
                            .withMondayDoWValue(2)
                            .supportsL()
                            .supportsHash()
                            .supportsQuestionMark()
                            .and()
                            .withYear()
                            .withValidRange(1970, LAST_YEAR)
                            .withStrictRange()
                            .and()
                            .instance());

    private static final String VALUE = "(\\d{1,4}|[A-Z]{3})";
    private static final String RANGE = "(\\*|" + VALUE + "(-" + VALUE + ")?)(/[1-9]\\d{0,2})?";

    /** The parser alone would accept misplaced signs, and fail without a reason on others. */
    private static final List<Syntax> FIELDS =
            List.of(
                    Syntax.of("minutes", RANGE),
                    Syntax.of("hours", RANGE),
                    Syntax.of("day-of-month", RANGE + "|L|LW|L-\\d\\d?|\\d\\d?W"),
                    Syntax.of("month", RANGE),
                    Syntax.of("day-of-week", RANGE + "|" + VALUE + "?L|" + VALUE + "#[1-5]"),
                    Syntax.of("year", RANGE));

    private final BitSet minutes;
    private final BitSet hours;
    private final BitSet months;
    private final BitSet years;
    private final Predicate<LocalDate> days;

    private record Syntax(String name, Pattern list) {
        static Syntax of(final String name, final String item) {
            return new Syntax(name, Pattern.compile("\\?|(%s)(,(%1$s))*".formatted(item)));
        }
    }

    private CronTimes(final Cron cron) {
        minutes = valuesOf(cron.retrieve(CronFieldName.MINUTE));
        hours = valuesOf(cron.retrieve(CronFieldName.HOUR));
        months = valuesOf(cron.retrieve(CronFieldName.MONTH));
        years = valuesOf(cron.retrieve(CronFieldName.YEAR));
        days =
                daysOf(cron.retrieve(CronFieldName.DAY_OF_MONTH))
                        .and(daysOf(cron.retrieve(CronFieldName.DAY_OF_WEEK)));
    }

    /** Reads the text in the parentheses, or throws {@link IllegalArgumentException}. */
    static CronTimes parse(final String text) {
        final String[] fields = text.strip().toUpperCase(Locale.ROOT).split(" +");
        if (fields.length != FIELDS.size()) {
            throw new IllegalArgumentException(
                    "It needs six fields: "
                            + String.join(", ", FIELDS.stream().map(Syntax::name).toList()));
        }
        for (int i = 0; i < fields.length; i++) {
            if (!FIELDS.get(i).list.matcher(fields[i]).matches()) {
                throw new IllegalArgumentException(
                        "The " + FIELDS.get(i).name + " field cannot be " + fields[i]);
            }
        }
        if (fields[2].equals("?") == fields[4].equals("?")) {
            throw new IllegalArgumentException(
                    "Exactly one of day-of-month and day-of-week must be '?'");
        }
        fields[0] = withoutStep(fields[0], 60);
        fields[1] = withoutStep(fields[1], 24);
        return new CronTimes(PARSER.parse(String.join(" ", fields)));
    }

    /** The parser refuses a step as long as the whole field, which matches only its first value. */
    private static String withoutStep(final String field, final int step) {
        return field.replaceAll(
                "(?<=^|,)(?:\\*|(\\d+)(?:-" + (step - 1) + ")?)/" + step + "\\b", "0$1");
    }

    private static List<FieldExpression> itemsOf(final CronField field) {
        return field.getExpression() instanceof final And list
                ? list.getExpressions()
                : List.of(field.getExpression());
    }

    private static boolean isSpecial(final FieldExpression item) {
        return item instanceof final On on && on.getSpecialChar().getValue() != SpecialChar.NONE;
    }

    /** Returns the values that a field names without L, W and #. */
    private static BitSet valuesOf(final CronField field) {
        final BitSet values = new BitSet();
        for (final FieldExpression item : itemsOf(field)) {
            if (!isSpecial(item)) {
                add(item, field.getConstraints(), values);
            }
        }
        return values;
    }

    private static void add(
            final FieldExpression item, final FieldConstraints all, final BitSet values) {
        final FieldExpression range =
                item instanceof final Every every ? every.getExpression() : item;
        final int step = item instanceof final Every every ? every.getPeriod().getValue() : 1;
        final int least = all.getStartRange();
        final int count = all.getEndRange() - least + 1;
        int from = least;
        int to = all.getEndRange();
        if (range instanceof final Between between) {
            from = (Integer) between.getFrom().getValue();
            to = (Integer) between.getTo().getValue();
        } else if (range instanceof final On on) {
            from = on.getTime().getValue();
            to = item instanceof Every ? to : from;
        }
        for (int i = 0; i <= Math.floorMod(to - from, count); i += step) {
            values.set(least + (from - least + i) % count);
        }
    }

    private static Predicate<LocalDate> daysOf(final CronField field) {
        final boolean isOfWeek = field.getField() == CronFieldName.DAY_OF_WEEK;
        final BitSet plain = valuesOf(field);
        Predicate<LocalDate> days =
                day -> plain.get(isOfWeek ? weekdayOf(day) : day.getDayOfMonth());
        for (final FieldExpression item : itemsOf(field)) {
            if (isSpecial(item)) {
                days = days.or(isOfWeek ? dayOfWeek((On) item) : dayOfMonth((On) item));
            }
        }
        return days;
    }

    private static Predicate<LocalDate> dayOfMonth(final On item) {
        final int beforeLast = Math.max(0, item.getNth().getValue());
        return switch (item.getSpecialChar().getValue()) {
            case W -> day -> isWorkdayNearest(day, item.getTime().getValue());
            case LW -> day -> isWorkdayNearest(day, day.lengthOfMonth());
            default -> day -> day.getDayOfMonth() == day.lengthOfMonth() - beforeLast;
        };
    }

    /** The nearest day from Monday to Friday is never in another month. */
    private static boolean isWorkdayNearest(final LocalDate day, final int wanted) {
        if (wanted > day.lengthOfMonth()) {
            return false;
        }
        final int shift =
                switch (day.withDayOfMonth(wanted).getDayOfWeek()) {
                    case SATURDAY -> wanted == 1 ? 2 : -1;
                    case SUNDAY -> wanted == day.lengthOfMonth() ? -2 : 1;
                    default -> 0;
                };
        return day.getDayOfMonth() == wanted + shift;
    }

    private static Predicate<LocalDate> dayOfWeek(final On item) {
        final int weekday = item.getTime().getValue();
        if (weekday < 0) {
            // L alone is the last day of the week.
            return day -> weekdayOf(day) == WEEK;
        }
        final Predicate<LocalDate> isInWeek =
                item.getSpecialChar().getValue() == SpecialChar.HASH
                        ? day -> (day.getDayOfMonth() - 1) / WEEK + 1 == item.getNth().getValue()
                        : day -> day.getDayOfMonth() + WEEK > day.lengthOfMonth();
        return isInWeek.and(day -> weekdayOf(day) == weekday);
    }

    /** Sunday is 1. */
    private static int weekdayOf(final LocalDate day) {
        return day.getDayOfWeek().getValue() % WEEK + 1;
    }

    /** Returns the first match after the time, or null if there is none up to the year 2199. */
    LocalDateTime after(final LocalDateTime time) {
        LocalDateTime next = time.withSecond(0).withNano(0).plusMinutes(1);
        while (next.getYear() < years.length()) {
            final LocalDate day = next.toLocalDate();
            final int minute = minutes.nextSetBit(next.getMinute());
            if (!years.get(day.getYear()) || !months.get(day.getMonthValue())) {
                next = day.withDayOfMonth(1).plusMonths(1).atStartOfDay();
            } else if (!days.test(day)) {
                next = day.plusDays(1).atStartOfDay();
            } else if (!hours.get(next.getHour()) || minute < 0) {
                next = next.withMinute(0).plusHours(1);
            } else {
                return next.withMinute(minute);
            }
        }
        return null;
    }
}
