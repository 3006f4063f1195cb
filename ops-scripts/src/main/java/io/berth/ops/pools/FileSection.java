package io.berth.ops.pools;

import io.berth.document.Node;
import io.berth.errors.UserError;
import io.berth.text.DurationText;
import io.berth.text.Spelling;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One map of a pool's file. Every fault is a {@link DocumentException} with its line. */
final class FileSection {
    private static final int MAX_MISTAKES = 2;
    private static final int LONGEST_QUOTED = 24;

    private final Node map;

    /** Throws if the map has a key besides these. */
    FileSection(final Node map, final List<String> keys) {
        this.map = map;
        map.entries()
                .forEach(
                        (key, value) -> {
                            if (!keys.contains(key)) {
                                throw value.error(explain(key, keys));
                            }
                        });
    }

    FileSection(final Node map, final String... keys) {
        this(map, List.of(keys));
    }

    private static String explain(final String key, final List<String> keys) {
        // A long one may be a team's key in the wrong place.
        return (key.length() > LONGEST_QUOTED ? "this" : "'" + key + "'")
                + " is not a setting here: "
                + Spelling.nearest(key, keys, MAX_MISTAKES)
                        .map(known -> "write " + known)
                        .orElse("there are " + String.join(", ", keys));
    }

    Node get(final String key) {
        return map.get(key);
    }

    boolean has(final String key) {
        return map.has(key);
    }

    /** Returns whether the key is written, even without a value. */
    boolean names(final String key) {
        return map.entries().containsKey(key);
    }

    String text(final String key, final String ifAbsent) {
        return has(key) ? textOf(get(key)) : ifAbsent;
    }

    static String textOf(final Node value) {
        final String text =
                value.text().replaceAll("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$", "");
        if (text.matches("(?s).*[\\u2018\\u2019\\u201C\\u201D].*")) {
            throw value.error("this line has typographic quotes: use plain ones");
        }
        return text;
    }

    /** Returns one of the words, which may be written in any case. */
    String choice(final String key, final String ifAbsent, final List<String> words) {
        final String word = text(key, ifAbsent).toLowerCase(Locale.ROOT);
        if (!words.contains(word)) {
            throw get(key).mustBe("one of " + String.join(", ", words));
        }
        return word;
    }

    int number(final String key, final int ifAbsent, final int least, final int most) {
        final int number = get(key).integer(ifAbsent);
        if (has(key) && (number < least || number > most)) {
            throw get(key).mustBe(least + " to " + most);
        }
        return number;
    }

    Duration duration(
            final String key,
            final Duration ifAbsent,
            final Duration shortest,
            final Duration longest) {
        if (!has(key)) {
            return ifAbsent;
        }
        final String text = text(key, "").replaceAll("[\\s\\p{Z}]", "").toLowerCase(Locale.ROOT);
        return DurationText.parse(text.equals("0") ? "0s" : text)
                .filter(any -> !text.matches(".*\\d{10}.*"))
                .filter(time -> time.compareTo(shortest) >= 0 && time.compareTo(longest) <= 0)
                .orElseThrow(
                        () ->
                                get(key).mustBe(
                                                "a duration with its unit, from %s to %s"
                                                        .formatted(
                                                                PoolText.textOf(shortest),
                                                                PoolText.textOf(longest))));
    }

    /** Returns the items of a list, or a single value as the only one. */
    List<Node> items(final String key) {
        final Node value = get(key);
        return value.isList() || value.isAbsent() ? value.items() : List.of(value);
    }

    /** Like {@link #items}, but commas separate values in a text too. */
    List<String> texts(final String key) {
        return items(key).stream()
                .flatMap(item -> Stream.of(textOf(item).split(",")))
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .toList();
    }

    /** Gives the line of a value to the error with which it is refused. */
    static <T> T at(final Node value, final Supplier<T> reader) {
        try {
            return reader.get();
        } catch (final IllegalArgumentException | UserError ex) {
            throw value.error(ex.getMessage());
        }
    }
}
