package io.berth.front.logs;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A filter pattern for space-delimited lines, such as {@code [time, id, level = ERROR, ...]}. */
final class FieldsPattern implements Predicate<String> {
    /** Brackets and double quotes make one field of several words. */
    private static final Pattern FIELD = Pattern.compile("\\[([^\\[\\]]*+)]|\"([^\"]*+)\"|(\\S++)");

    private static final String DELIMITERS = ",[]=!<>()&|";

    /** The condition for each field. An empty one is an ellipsis: any number of fields. */
    private final List<Optional<Predicate<String>>> fields = new ArrayList<>();

    FieldsPattern(final PatternText text) {
        text.expect("[");
        if (text.takes("]")) {
            fields.add(Optional.empty());
            return;
        }
        do {
            fields.add(text.takes("...") ? Optional.empty() : Optional.of(field(text)));
        } while (text.takes(","));
        text.expect("]");
    }

    private static Predicate<String> field(final PatternText text) {
        final Set<String> names = new HashSet<>();
        return Comparisons.compound(
                text,
                () -> {
                    names.add(text.word("the name of a field", DELIMITERS));
                    if (names.size() > 1) {
                        throw text.expected("conditions for only one field between two commas");
                    }
                    return text.sees(",") || text.sees("]")
                            ? value -> true
                            : Comparisons.comparison(text);
                });
    }

    @Override
    public boolean test(final String line) {
        final List<String> values = split(line);
        // The numbers of values that the fields so far can have taken.
        BitSet taken = new BitSet();
        taken.set(0);
        for (final Optional<Predicate<String>> field : fields) {
            final BitSet next = new BitSet();
            if (field.isPresent()) {
                taken.stream()
                        .filter(i -> i < values.size() && field.get().test(values.get(i)))
                        .forEach(i -> next.set(i + 1));
            } else if (!taken.isEmpty()) {
                next.set(taken.nextSetBit(0), values.size() + 1);
            }
            taken = next;
        }
        return taken.get(values.size());
    }

    /** Without an ellipsis, the pattern's last field takes the rest of the line. */
    private List<String> split(final String line) {
        final boolean hasEllipsis = fields.contains(Optional.empty());
        final List<String> values = new ArrayList<>();
        final Matcher field = FIELD.matcher(line);
        int lastStart = 0;
        while (field.find()) {
            if (!hasEllipsis && values.size() == fields.size()) {
                values.set(values.size() - 1, line.substring(lastStart).strip());
                break;
            }
            lastStart = field.start();
            values.add(field.group(field.start(1) >= 0 ? 1 : field.start(2) >= 0 ? 2 : 3));
        }
        return values;
    }
}
