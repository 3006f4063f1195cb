package io.berth.text;

import java.time.Duration;
import java.util.regex.Pattern;

/** Formats values for a terminal. */
public final class PlainText {
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private PlainText() {}

    /** Replaces control and formatting characters with '?'. */
    public static String printable(final String text) {
        return UNPRINTABLE.matcher(text).replaceAll("?");
    }

    /** Formats a duration with at most three digits, such as {@code 2.5 ms}. */
    public static String duration(final long ns) {
        return Amounts.duration(ns);
    }

    /** Formats a number with two decimals below 10, one below 100, and none from 100. */
    public static String number(final double value) {
        return Amounts.number(value);
    }

    /** Returns the shortest text that the command line parses to the same duration. */
    public static String duration(final Duration duration) {
        final long us = duration.toNanos() / 1_000;
        if (us % 1_000 != 0) {
            return us + "us";
        }
        final long ms = us / 1_000;
        if (ms % 1_000 != 0 || ms == 0) {
            return ms + "ms";
        }
        final long s = ms / 1_000;
        return s % 3_600 == 0 ? s / 3_600 + "h" : s % 60 == 0 ? s / 60 + "m" : s + "s";
    }
}
