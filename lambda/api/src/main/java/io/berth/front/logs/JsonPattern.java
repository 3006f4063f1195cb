package io.berth.front.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import io.berth.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Parses a filter pattern for JSON lines, such as <code>{ $.level = "ERROR" }</code>. */
final class JsonPattern {
    private static final String DELIMITERS = ".[]=!<>(){}&|";

    private JsonPattern() {}

    static Predicate<String> read(final PatternText text) {
        text.expect("{");
        final Predicate<JsonNode> condition = Comparisons.compound(text, () -> condition(text));
        text.expect("}");
        return line -> objectIn(line).filter(condition).isPresent();
    }

    /** Runtimes put a time and a request ID before the JSON that a function logs. */
    private static Optional<JsonNode> objectIn(final String line) {
        final int start = line.indexOf('{');
        if (start < 0) {
            return Optional.empty();
        }
        try (JsonParser parser = Json.parser(line.substring(start).getBytes(UTF_8))) {
            return Optional.ofNullable(Json.MAPPER.readTree(parser));
        } catch (final IOException notJson) {
            return Optional.empty();
        }
    }

    private static Predicate<JsonNode> condition(final PatternText text) {
        final Function<JsonNode, List<JsonNode>> selector = selector(text);
        if (text.takes("NOT")) {
            text.expect("EXISTS");
            return json -> selector.apply(json).isEmpty();
        }
        final Predicate<JsonNode> test =
                text.takes("IS") ? constant(text) : scalar(Comparisons.comparison(text));
        return json -> selector.apply(json).stream().anyMatch(test);
    }

    private static Predicate<JsonNode> scalar(final Predicate<String> comparison) {
        return value -> value.isValueNode() && !value.isNull() && comparison.test(value.asText());
    }

    private static Predicate<JsonNode> constant(final PatternText text) {
        if (text.takes("NULL")) {
            return JsonNode::isNull;
        }
        final boolean wanted = text.takes("TRUE");
        if (!wanted && !text.takes("FALSE")) {
            throw text.expected("NULL, TRUE or FALSE");
        }
        return value -> value.isBoolean() && value.booleanValue() == wanted;
    }

    private static Function<JsonNode, List<JsonNode>> selector(final PatternText text) {
        text.expect("$");
        Function<JsonNode, List<JsonNode>> selector = List::of;
        while (text.takes(".") || text.sees("[")) {
            final Function<JsonNode, Stream<JsonNode>> step = step(text);
            selector = selector.andThen(nodes -> nodes.stream().flatMap(step).toList());
        }
        return selector;
    }

    private static Function<JsonNode, Stream<JsonNode>> step(final PatternText text) {
        if (!text.takes("[")) {
            final String name = text.word("the name of a property", DELIMITERS);
            return name.equals("*")
                    ? JsonNode::valueStream
                    : node -> Stream.ofNullable(node.get(name));
        }
        if (text.sees("'") || text.sees("\"")) {
            final String name = text.quoted(text.sees("'") ? "'" : "\"");
            text.expect("]");
            return node -> Stream.ofNullable(node.get(name));
        }
        final String index = text.word("an index", DELIMITERS);
        if (!index.matches("\\*|[0-9]{1,9}")) {
            throw text.expected("an index");
        }
        text.expect("]");
        return index.equals("*")
                ? JsonNode::valueStream
                : node -> Stream.ofNullable(node.get(Integer.parseInt(index)));
    }
}
