package io.berth.events.filter;

import static io.berth.events.filter.FilterOperators.require;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.berth.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which records of a mapping reach its function. It compares each part of a pattern with
 * each value at most once. Immutable.
 */
public final class RecordFilter {
    private static final int MAX_DEPTH = 100;
    private static final ObjectReader PATTERNS =
            Json.MAPPER
                    .reader()
                    .with(FilterFields.JSON)
                    .with(
                            DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                            DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final Set<String> names = new HashSet<>();
    private final List<Condition> patterns = new ArrayList<>();

    /**
     * One element of an array suffices for a match by value, but a match by absence needs them all.
     */
    private enum Match {
        NONE,
        BY_ABSENCE,
        BY_VALUE
    }

    private interface Condition {
        Match test(FilterFields object, FilterBudget budget);
    }

    /**
     * Compiles patterns, or throws an {@link IllegalArgumentException} that names the first
     * mistake.
     */
    public RecordFilter(final List<String> texts) {
        for (final String text : texts) {
            try {
                patterns.add(allOf(PATTERNS.readTree(text), 0));
            } catch (final IOException | NumberFormatException notJson) {
                throw invalid("the text must be JSON, such as {\"body\": {\"kind\": [\"order\"]}}");
            } catch (final IllegalArgumentException mistake) {
                throw invalid(mistake.getMessage());
            }
        }
    }

    /** The first sentence is Lambda's. */
    private IllegalArgumentException invalid(final String rule) {
        return new IllegalArgumentException(
                "Invalid filter pattern definition. In pattern "
                        + (patterns.size() + 1)
                        + ", "
                        + rule);
    }

    /**
     * Returns whether any pattern matches, or there is none. A record that is too costly to filter
     * passes, since it would otherwise be lost.
     *
     * @param record an SQS or Kafka record as it appears in an event.
     */
    public boolean passes(final byte[] record) {
        if (patterns.isEmpty()) {
            return true;
        }
        try {
            final FilterBudget budget = new FilterBudget();
            return anyOf(patterns).test(FilterFields.of(record, names, budget), budget)
                    != Match.NONE;
        } catch (final IOException | NumberFormatException | FilterBudget.Exhausted undecided) {
            return true;
        }
    }

    private Condition allOf(final JsonNode pattern, final int depth) {
        require(
                pattern.isObject() && !pattern.isEmpty(),
                "an object with at least one field is expected");
        final List<Condition> parts = new ArrayList<>();
        pattern.properties()
                .forEach(field -> parts.add(field(field.getKey(), field.getValue(), depth + 1)));
        return (object, budget) -> {
            budget.spend(4L * parts.size());
            Match all = Match.BY_ABSENCE;
            for (int i = 0; i < parts.size() && all != Match.NONE; i++) {
                final Match one = parts.get(i).test(object, budget);
                all = one == Match.BY_ABSENCE ? all : one;
            }
            return all;
        };
    }

    private static Condition anyOf(final List<Condition> choices) {
        return (object, budget) -> {
            Match best = Match.NONE;
            for (int i = 0; i < choices.size() && best != Match.BY_VALUE; i++) {
                final Match one = choices.get(i).test(object, budget);
                best = one == Match.NONE ? best : one;
            }
            return best;
        };
    }

    private Condition field(final String path, final JsonNode pattern, final int depth) {
        require(depth <= MAX_DEPTH, "fields may be nested at most " + MAX_DEPTH + " deep");
        if (path.equals("$or")) {
            require(
                    pattern.isArray() && pattern.size() > 1,
                    "$or takes a list of at least two patterns");
            final List<Condition> choices = new ArrayList<>();
            pattern.forEach(choice -> choices.add(allOf(choice, depth)));
            return anyOf(choices);
        }
        final String[] steps = path.split("\\.", 2);
        names.add(steps[0]);
        if (steps.length > 1) {
            return nested(steps[0], field(steps[1], pattern, depth + 1));
        }
        require(
                !pattern.isEmpty(),
                TextNode.valueOf(path) + " must be an object or a list, and not empty");
        return pattern.isObject() ? nested(path, allOf(pattern, depth)) : leaf(path, pattern);
    }

    private static Condition nested(final String name, final Condition inner) {
        return (object, budget) -> {
            budget.spend(4);
            final FilterFields.Values values = object.get(name);
            if (values.contradicts(FilterFields.Format.JSON)) {
                return values.passesOtherFormats ? Match.BY_VALUE : Match.NONE;
            }
            Match all =
                    values.objects.isEmpty()
                            ? inner.test(FilterFields.EMPTY, budget)
                            : Match.BY_ABSENCE;
            for (int i = 0; i < values.objects.size() && all != Match.BY_VALUE; i++) {
                final Match one = inner.test(values.objects.get(i), budget);
                all = one == Match.BY_ABSENCE ? all : one;
            }
            return all;
        };
    }

    private static Condition leaf(final String name, final JsonNode items) {
        final FilterOperators.Operator operator =
                FilterOperators.anyOf(items.valueStream().map(FilterOperators::of).toList());
        final boolean mayBeAbsent =
                items.valueStream().anyMatch(item -> BooleanNode.FALSE.equals(item.get("exists")));
        return (object, budget) -> {
            budget.spend(4);
            final FilterFields.Values values = object.get(name);
            if (values.contradicts(FilterFields.Format.TEXT)) {
                return values.passesOtherFormats ? Match.BY_VALUE : Match.NONE;
            }
            for (final Object value : values.scalars) {
                if (operator.test(value, budget)) {
                    return Match.BY_VALUE;
                }
            }
            return mayBeAbsent && values.scalars.isEmpty() ? Match.BY_ABSENCE : Match.NONE;
        };
    }
}
