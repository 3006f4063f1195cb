package io.berth.front.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A filter pattern of CloudWatch Logs: terms, a regular expression, or conditions on JSON or
 * space-delimited fields. Matching never backtracks.
 *
 * @param terms texts that every matching line contains.
 */
public record FilterPattern(List<String> terms, Predicate<String> test) {
    public static final int MAX_LENGTH = 1_024;

    /** Matches every line. */
    static final FilterPattern ALL = new FilterPattern(List.of(), line -> true);

    /**
     * Parses a pattern of at most {@link #MAX_LENGTH} characters.
     *
     * @throws LambdaError if it is invalid.
     */
    public static FilterPattern parse(final String pattern) {
        final PatternText text = new PatternText(pattern);
        if (text.isAtEnd() || pattern.strip().matches("\" *\"")) {
            return ALL;
        }
        if (!text.sees("{") && !text.sees("[")) {
            return ofTerms(text);
        }
        final Predicate<String> test =
                text.sees("{") ? JsonPattern.read(text) : new FieldsPattern(text);
        if (!text.isAtEnd()) {
            throw text.expected("the end of the pattern");
        }
        return new FilterPattern(List.of(), test);
    }

    private static FilterPattern ofTerms(final PatternText text) {
        final List<String> terms = new ArrayList<>();
        final List<Predicate<String>> required = new ArrayList<>();
        final List<Predicate<String>> optional = new ArrayList<>();
        while (!text.isAtEnd()) {
            if (text.takes("?")) {
                optional.add(term(text, any -> {}));
            } else if (text.takes("-")) {
                required.add(term(text, any -> {}).negate());
            } else {
                required.add(term(text, terms::add));
            }
        }
        // CloudWatch Logs ignores optional terms if the pattern has any others.
        return new FilterPattern(
                terms,
                required.isEmpty()
                        ? line -> optional.stream().anyMatch(term -> term.test(line))
                        : line -> required.stream().allMatch(term -> term.test(line)));
    }

    private static Predicate<String> term(
            final PatternText text, final Consumer<String> onLiteral) {
        if (text.sees("%")) {
            return text.regex();
        }
        final String literal = text.sees("\"") ? text.quoted("\"") : text.word("a term", "");
        onLiteral.accept(literal);
        return line -> line.contains(literal);
    }
}
