package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.json.Json;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares answers with those of one recorded test of AWS Lambda: the same fields, with the same
 * values. A mark such as {@code <uuid:1>} stands for any text, but for the same each time.
 * Different UUID marks stand for different texts.
 */
final class RecordedAnswers {
    private static final Pattern MARK =
            Pattern.compile("<[\\w:-]+>|^date$|^lambda-url$|111111111111");

    private final JsonNode answers;
    private final Map<String, String> marks = new HashMap<>();

    RecordedAnswers(final JsonNode test) {
        answers = test.required("recorded-content");
    }

    /**
     * @param name with a tilde before it, the text of a refusal is left out; with a plus, more
     *     follows that text.
     */
    void compare(final String name, final HttpResponse<String> answer) throws IOException {
        final JsonNode whole = answers.required(name.replaceFirst("^[~+]", ""));
        final ObjectNode recorded =
                (whole.has("CreateFunctionResponse") ? whole.get("CreateFunctionResponse") : whole)
                        .deepCopy();
        final ObjectNode actual =
                answer.body().isEmpty()
                        ? Json.object()
                        : (ObjectNode) Json.MAPPER.readTree(answer.body());
        assertEquals(
                recorded.at("/ResponseMetadata/HTTPStatusCode").asInt(), answer.statusCode(), name);
        assertEquals(
                recorded.at("/Error/Code").asText(),
                answer.headers().firstValue("x-amzn-ErrorType").orElse(""),
                name);
        if (recorded.has("Error") && !recorded.has("Message")) {
            recorded.set("message", recorded.at("/Error/Message"));
        }
        if (name.startsWith("+")) {
            recorded.put("message", recorded.get("message").asText() + " <cause>");
        }
        if (name.startsWith("~")) {
            recorded.remove("message");
            actual.remove("message");
        }
        // Berth appends its warnings, such as for a runtime version that this host lacks.
        for (final String reason : List.of("StateReason", "LastUpdateStatusReason")) {
            if (actual.has(reason)) {
                actual.put(reason, actual.get(reason).asText().split(" Warning: no worker ")[0]);
            }
        }
        compare(name, recorded.remove(List.of("ResponseMetadata", "Error", "StatusCode")), actual);
    }

    /** Compares responses as boto3 returns them, each under the name of its recording. */
    void compareAll(final JsonNode responses) throws IOException {
        for (final String name : namesOf(responses)) {
            compare(name, answers.required(name), responses.get(name));
        }
    }

    private void compare(final String where, final JsonNode recorded, final JsonNode actual)
            throws IOException {
        if (recorded.isObject()) {
            // The recorder has parsed policies, which are sent as text.
            final JsonNode object =
                    where.matches(".*/(Policy|Statement)")
                            ? Json.MAPPER.readTree(actual.textValue())
                            : actual;
            assertEquals(namesOf(recorded), namesOf(object), where);
            for (final String field : namesOf(recorded)) {
                compare(where + '/' + field, recorded.get(field), object.get(field));
            }
        } else if (where.matches(".*/Account(Limit|Usage)")) {
            assertEquals(recorded, Json.MAPPER.valueToTree(namesOf(actual)), where);
        } else if (recorded.isArray()) {
            assertEquals(recorded.size(), actual.size(), where);
            for (int i = 0; i < recorded.size(); i++) {
                compare(where + '/' + i, recorded.get(i), actual.get(i));
            }
        } else if (MARK.matcher(recorded.asText()).find()) {
            compareText(where, recorded.asText(), actual.asText());
        } else {
            assertEquals(recorded, actual, where);
        }
    }

    private void compareText(final String where, final String recorded, final String actual) {
        final Matcher text =
                Pattern.compile(
                                Stream.of(MARK.split(recorded, -1))
                                        .map(Pattern::quote)
                                        .collect(Collectors.joining("(.+?)")))
                        .matcher(actual);
        assertTrue(text.matches(), where + ": " + actual + " is not " + recorded);
        final Matcher mark = MARK.matcher(recorded);
        for (int group = 1; mark.find(); group++) {
            if (mark.group().contains(":")) {
                if (mark.group().startsWith("<uuid:") && !marks.containsKey(mark.group())) {
                    assertFalse(marks.containsValue(text.group(group)), where + " has not changed");
                }
                marks.putIfAbsent(mark.group(), text.group(group));
                assertEquals(marks.get(mark.group()), text.group(group), where);
            }
        }
    }

    static List<String> namesOf(final JsonNode object) {
        return object.propertyStream().map(Map.Entry::getKey).sorted().toList();
    }
}
