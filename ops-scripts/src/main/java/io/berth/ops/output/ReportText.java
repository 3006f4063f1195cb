package io.berth.ops.output;

import io.berth.text.PlainText;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;

/** Prints a flat report as text, with one line per key and numbers without exponents. */
public final class ReportText {
    private ReportText() {}

    public static void print(final Map<String, Object> report, final PrintStream out) {
        report.forEach(
                (key, value) ->
                        out.printf(
                                "%-20s %s%n",
                                key,
                                value instanceof Map ? PlainText.printable(of(value)) : of(value)));
    }

    public static String of(final Object value) {
        if (value instanceof Double number) {
            return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
        }
        return value == null ? "-" : value.toString();
    }

    public static String decimal(final int places, final double value) {
        return String.format(Locale.ROOT, "%." + places + "f", value);
    }

    public static String tenths(final double value) {
        return decimal(1, value);
    }
}
