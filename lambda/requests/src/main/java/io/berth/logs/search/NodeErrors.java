package io.berth.logs.search;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes readable the errors that the Node.js runtime logs as one line of JSON. */
public final class NodeErrors {
    private static final Pattern LOGGED =
            Pattern.compile(
                    "(.*\tERROR\t)(?:(?:Invoke|Init) Error|(Uncaught Exception|Unhandled Promise Rejection)) \t(\\{.*})");

    /** Fields that repeat the first line of the stack trace, or say nothing. */
    private static final Set<String> REDUNDANT =
            Set.of("errorType", "errorMessage", "name", "stack", "promise");

    private NodeErrors() {}

    /** Returns such an error as a stack trace with its properties, and any other line unchanged. */
    public static List<String> unfold(final String line) {
        final Matcher logged = LOGGED.matcher(line);
        if (!line.endsWith("}") || !logged.matches()) {
            return List.of(line);
        }
        try {
            final JsonNode error = Json.MAPPER.readTree(logged.group(3));
            if (error.path("stack").isEmpty()) {
                return List.of(line);
            }
            final List<String> lines = new ArrayList<>();
            add(lines, logged.group(1) + (logged.group(2) == null ? "" : "Uncaught "), error);
            return lines;
        } catch (final JsonProcessingException notJson) {
            return List.of(line);
        }
    }

    private static void add(final List<String> lines, final String label, final JsonNode value) {
        final JsonNode stack = value.path("stack");
        if (!stack.isArray() || stack.isEmpty()) {
            lines.add(label + value);
            return;
        }
        for (int i = 0; i < stack.size(); i++) {
            lines.add((i == 0 ? label : "") + stack.get(i).asText());
        }
        value.properties().stream()
                .filter(field -> !REDUNDANT.contains(field.getKey()))
                .forEach(field -> add(lines, "  " + field.getKey() + ": ", field.getValue()));
    }

    /** Loads Jackson only when there is an error to show. */
    private static final class Json {
        static final ObjectMapper MAPPER = new ObjectMapper();
    }
}
