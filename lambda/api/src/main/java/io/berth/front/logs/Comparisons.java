package io.berth.front.logs;

import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Parses the comparisons that JSON and space-delimited filter patterns have in common. */
final class Comparisons {
    private static final int MAX_DEPTH = 32;
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,64}(\\.\\d{0,64})?|\\.\\d{1,64})([eE][+-]?\\d{1,3})?");

    private Comparisons() {}

    /**
     * Reads conditions that are joined by {@code &&} and {@code ||}, and grouped by parentheses.
     */
    static <T> Predicate<T> compound(
            final PatternText text, final Supplier<Predicate<T>> condition) {
        return anyOf(text, condition, 0);
    }

    private static <T> Predicate<T> anyOf(
            final PatternText text, final Supplier<Predicate<T>> condition, final int depth) {
        if (depth > MAX_DEPTH) {
            throw text.expected("fewer parentheses");
        }
        Predicate<T> any = value -> false;
        do {
            Predicate<T> all = value -> true;
            do {
                if (text.takes("(")) {
                    all = all.and(anyOf(text, condition, depth + 1));
                    text.expect(")");
                } else {
                    all = all.and(condition.get());
                }
            } while (text.takes("&&"));
            any = any.or(all);
        } while (text.takes("||"));
        return any;
    }

    /** Reads an operator and its right side, such as {@code >= 500} or {@code = "GET *"}. */
    static Predicate<String> comparison(final PatternText text) {
        if (text.takes("!=")) {
            return equality(text).negate();
        }
        if (text.takes("=")) {
            return equality(text);
        }
        final boolean isLess = text.takes("<");
        if (!isLess && !text.takes(">")) {
            throw text.expected("one of = != < <= > >=");
        }
        final boolean orEqual = text.takes("=");
        final double bound = numberIn(bareValue(text));
        if (Double.isNaN(bound)) {
            throw text.expected("a number");
        }
        return value -> {
            final double number = numberIn(value);
            return (isLess ? number < bound : number > bound) || orEqual && number == bound;
        };
    }

    private static Predicate<String> equality(final PatternText text) {
        if (text.sees("%")) {
            return text.regex();
        }
        if (text.sees("\"")) {
            return wildcards(text.quoted("\""));
        }
        final String wanted = bareValue(text);
        final double number = numberIn(wanted);
        return wildcards(wanted).or(value -> numberIn(value) == number);
    }

    private static String bareValue(final PatternText text) {
        return text.word("a value", "()[]{},&|=\"");
    }

    /** Returns NaN, which no comparison accepts, if the text is not a number. */
    private static double numberIn(final String text) {
        return NUMBER.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
    }

    /** Matches a whole text, in which {@code *} stands for any characters. */
    private static Predicate<String> wildcards(final String wanted) {
        final String[] parts = wanted.split("\\*", -1);
        if (parts.length == 1) {
            return wanted::equals;
        }
        final String last = parts[parts.length - 1];
        return value -> {
            int from = parts[0].length();
            for (int i = 1; i < parts.length - 1; i++) {
                final int found = value.indexOf(parts[i], from);
                if (found < 0) {
                    return false;
                }
                from = found + parts[i].length();
            }
            return value.startsWith(parts[0])
                    && value.endsWith(last)
                    && from <= value.length() - last.length();
        };
    }
}
