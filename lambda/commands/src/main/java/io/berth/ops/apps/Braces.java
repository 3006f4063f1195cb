package io.berth.ops.apps;

import io.berth.code.BadCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Expands the lists and ranges in a pattern, as a shell does. */
final class Braces {
    private static final int MAX_LENGTH = 1_024;
    private static final int MAX_ALTERNATIVES = 1_000;
    private static final Pattern INNERMOST =
            Pattern.compile(
                    "(?<!\\\\)\\{(?:([^{},]*+,[^{}]*+)|(\\d{1,3})\\.\\.(\\d{1,3})|(\\p{Alpha}\\.\\.\\p{Alpha}))}");

    private Braces() {}

    static List<String> expand(final String pattern) {
        final List<String> expanded = new ArrayList<>();
        final Deque<String> open = new ArrayDeque<>(List.of(pattern));
        while (!open.isEmpty()) {
            if (pattern.length() > MAX_LENGTH || expanded.size() + open.size() > MAX_ALTERNATIVES) {
                throw new BadCode(
                        "the pattern '%.80s' has more than %s characters or %s alternatives: split it"
                                .formatted(pattern, MAX_LENGTH, MAX_ALTERNATIVES));
            }
            final String one = open.pop();
            final Matcher braces = INNERMOST.matcher(one);
            if (braces.find()) {
                itemsOf(braces)
                        .forEach(
                                item ->
                                        open.add(
                                                one.substring(0, braces.start())
                                                        + item
                                                        + one.substring(braces.end())));
            } else {
                expanded.add(one);
            }
        }
        return expanded.stream().distinct().toList();
    }

    private static Stream<String> itemsOf(final Matcher braces) {
        if (braces.group(1) != null) {
            return Stream.of(braces.group(1).split(",", -1));
        }
        final String letters = braces.group(4);
        if (letters != null) {
            return between(letters.charAt(0), letters.charAt(3)).mapToObj(Character::toString);
        }
        final String first = braces.group(2);
        final String format = first.startsWith("0") ? "%0" + first.length() + "d" : "%d";
        return between(Integer.parseInt(first), Integer.parseInt(braces.group(3)))
                .mapToObj(number -> String.format(Locale.ROOT, format, number));
    }

    private static IntStream between(final int one, final int other) {
        return IntStream.rangeClosed(Math.min(one, other), Math.max(one, other));
    }
}
