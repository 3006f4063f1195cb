package io.berth.ops.events;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Shortens a function's error to its type and message. The event store may have cut its JSON. */
final class ErrorText {
    private static final JsonFactory JSON = new JsonFactory();

    /** The text of a JSON string, up to its end or to its last complete character. */
    private static final String VALUE =
            "\"\\s*:\\s*\"((?:[^\"\\\\]++|\\\\[^u]|\\\\u\\p{XDigit}{4})*+)";

    private static final Pattern TYPE = Pattern.compile("\"errorType" + VALUE);
    private static final Pattern MESSAGE = Pattern.compile("\"errorMessage" + VALUE);

    private ErrorText() {}

    /** Returns any other text as it is. */
    static String of(final String error) {
        final String type = field(TYPE, error);
        final String message = field(MESSAGE, error);
        if (type.isEmpty() && message.isEmpty()) {
            return error;
        }
        return (type.isEmpty() || message.isEmpty() ? type + message : type + ": " + message)
                .replaceAll("\\s+", " ");
    }

    private static String field(final Pattern pattern, final String error) {
        final Matcher found = pattern.matcher(error);
        if (!found.find()) {
            return "";
        }
        try (JsonParser parser = JSON.createParser('"' + found.group(1) + '"')) {
            parser.nextToken();
            return parser.getText();
        } catch (final IOException malformed) {
            return found.group(1);
        }
    }
}
