package io.berth.front.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.catalog.StoredFunction;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.json.Json;
import io.berth.manifest.FunctionSetting;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Reads and validates a request's JSON fields, with Lambda's error messages. Unless stated
 * otherwise, a missing or null field yields null.
 */
public record Input(JsonNode json) {
    public static Input of(final Request request) {
        return new Input(request.json());
    }

    public Input require(final String... fields) {
        for (final String field : fields) {
            if (!has(field)) {
                throw missing(field);
            }
        }
        return this;
    }

    public boolean has(final String field) {
        return json.hasNonNull(field);
    }

    /** Returns the nested object, or an empty object if the field is missing. */
    public Input object(final String field) {
        return new Input(
                has(field) ? typed(field, JsonNode::isObject, "an object") : Json.object());
    }

    public boolean isTrue(final String field) {
        return has(field) && typed(field, JsonNode::isBoolean, "true or false").asBoolean();
    }

    public String text(final String field, final int maxLength) {
        final String text =
                has(field) ? typed(field, JsonNode::isTextual, "a string").asText() : null;
        if (text != null && text.length() > maxLength) {
            throw invalid(text, field, "have length less than or equal to " + maxLength);
        }
        return text;
    }

    String text(final String field, final int maxLength, final String pattern) {
        final String text = text(field, Integer.MAX_VALUE);
        // Lambda reports both violations. Very long texts are not matched, to bound the work.
        if (text != null
                && text.length() > maxLength
                && text.length() <= 4 * maxLength
                && !text.matches(pattern)) {
            throw LambdaError.validation(
                    List.of(
                            LambdaError.violation(
                                    text,
                                    member(field),
                                    "satisfy regular expression pattern: " + pattern),
                            LambdaError.violation(
                                    text,
                                    member(field),
                                    "have length less than or equal to " + maxLength)));
        }
        return matching(text(field, maxLength), field, pattern);
    }

    public String choice(final String field, final String... values) {
        return oneOf(text(field, Integer.MAX_VALUE), field, values);
    }

    public Integer number(final String field, final int least, final int most) {
        return has(field)
                ? within(
                        typed(field, JsonNode::isInt, "a whole number").asInt(), field, least, most)
                : null;
    }

    /** Returns a map of strings, which is empty if the field is missing. */
    public Map<String, String> texts(final String field) {
        final Input map = object(field);
        final Map<String, String> texts = new TreeMap<>();
        map.json
                .fieldNames()
                .forEachRemaining(
                        key ->
                                texts.put(
                                        key,
                                        map.typed(key, JsonNode::isTextual, "a string").asText()));
        return texts;
    }

    /** Returns a list of strings, which is empty if the field is missing. */
    public List<String> list(final String field, final int maxLength) {
        if (!has(field)) {
            return List.of();
        }
        final List<String> list =
                typed(
                                field,
                                node ->
                                        node.isArray()
                                                && node.valueStream().allMatch(JsonNode::isTextual),
                                "a list of strings")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList();
        if (list.size() > maxLength) {
            throw invalid(list, field, "have length less than or equal to " + maxLength);
        }
        return list;
    }

    /** Rejects unsupported fields unless they are empty, as tools send unused fields empty. */
    public void refuse(final String... fields) {
        for (final String field : fields) {
            if (isSet(field)) {
                throw LambdaError.unsupported("The parameter " + field);
            }
        }
    }

    /** Returns whether the field is present and has a value other than an empty or "off" one. */
    public boolean isSet(final String field) {
        return !isEmpty(json.path(field));
    }

    private static boolean isEmpty(final JsonNode node) {
        return node.isContainerNode()
                ? node.valueStream().allMatch(Input::isEmpty)
                : List.of("", "None", "false", "null").contains(node.asText());
    }

    private JsonNode typed(
            final String field, final Predicate<JsonNode> isRight, final String type) {
        if (!isRight.test(json.get(field))) {
            throw new LambdaError(400, "SerializationException", field + " must be " + type + ".");
        }
        return json.get(field);
    }

    public static String matching(final String text, final String field, final String pattern) {
        if (text != null && !text.matches(pattern)) {
            throw invalid(text, field, "satisfy regular expression pattern: " + pattern);
        }
        return text;
    }

    public static String oneOf(final String text, final String field, final String... values) {
        if (text != null && !List.of(values).contains(text)) {
            throw invalid(text, field, "satisfy enum value set: " + List.of(values));
        }
        return text;
    }

    public static int within(final int value, final String field, final int least, final int most) {
        if (value < least || value > most) {
            throw invalid(
                    value,
                    field,
                    value < least
                            ? "have value greater than or equal to " + least
                            : "have value less than or equal to " + most);
        }
        return value;
    }

    static LambdaError invalid(final Object value, final String field, final String constraint) {
        return LambdaError.validation(
                List.of(LambdaError.violation(value, member(field), constraint)));
    }

    static LambdaError missing(final String field) {
        return LambdaError.validation(
                List.of(
                        "Value null at '"
                                + member(field)
                                + "' failed to satisfy constraint: Member must not be null"));
    }

    private static String member(final String field) {
        return Character.toLowerCase(field.charAt(0)) + field.substring(1);
    }

    void checkRevision(final StoredFunction function) {
        checkRevision(
                text("RevisionId", Integer.MAX_VALUE), function::isCurrent, "GetFunction/GetAlias");
    }

    static void checkRevision(
            final String said, final Predicate<String> isValid, final String reader) {
        if (said != null && !isValid.test(said)) {
            throw new LambdaError(
                    412,
                    "PreconditionFailedException",
                    "The Revision Id provided does not match the latest Revision Id. Call the "
                            + reader
                            + " API to retrieve the latest Revision Id");
        }
    }

    static LambdaError noResource() {
        return LambdaError.notFound("The resource you requested does not exist.");
    }

    /** Returns the new value of a setting, which is empty to remove it, if the request has one. */
    Optional<String> setting(final FunctionSetting setting) {
        final String field = setting.path.getMatchingProperty();
        final Input parent = setting.path.tail().matches() ? this : object(field);
        final String value =
                parent.text(setting.path.last().getMatchingProperty(), setting.maxLength);
        return has(field) ? Optional.of(Objects.toString(value, "")) : Optional.empty();
    }
}
