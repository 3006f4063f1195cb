package io.berth.text;

import java.math.BigDecimal;

/** Formats amounts with about three digits. */
public final class Amounts {
    private Amounts() {}

    /** Formats a duration, such as {@code 2.5 ms}. */
    public static String duration(final long ns) {
        if (ns < 1e9) {
            return number(ns / 1e6) + " ms";
        }
        if (ns < 120e9) {
            return number(ns / 1e9) + " s";
        }
        return ns < 7_200e9 ? number(ns / 60e9) + " min" : number(ns / 3_600e9) + " h";
    }

    /** Formats a number with two decimals below 10, one below 100, and none from 100. */
    public static String number(final double value) {
        final double scale = value < 10 ? 100 : value < 100 ? 10 : 1;
        return BigDecimal.valueOf(Math.round(value * scale) / scale)
                .stripTrailingZeros()
                .toPlainString();
    }
}
