package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * The payload of an event whose target is a queue.
 *
 * @param attributes the message attributes by name. All are strings, except {@link #ERROR_CODE}.
 */
public record QueueMessage(String body, Map<String, String> attributes) {
    /** The one attribute that is a number. */
    public static final String ERROR_CODE = "ErrorCode";

    /** Parses a payload. It is JSON, so that {@code berth events show} can print it. */
    public static QueueMessage read(final byte[] payload) throws IOException {
        return Json.MAPPER.readValue(payload, QueueMessage.class);
    }

    byte[] toBytes() {
        final ObjectNode message = Json.MAPPER.createObjectNode().put("body", body);
        new TreeMap<>(attributes).forEach(message.putObject("attributes")::put);
        return message.toString().getBytes(UTF_8);
    }

    /** Returns the message for a dead-letter queue, in Lambda's form. A lost payload is null. */
    static QueueMessage deadLetter(
            final Event failed, final byte[] payload, final RunResult result) {
        return new QueueMessage(
                payload == null || payload.length == 0 ? "{}" : new String(payload, UTF_8),
                Map.of(
                        "RequestID",
                        failed.origin().id().toString(),
                        ERROR_CODE,
                        codeOf(result),
                        "ErrorMessage",
                        payload == null ? RunResult.LOST_PAYLOAD : messageOf(failed, result)));
    }

    private static String codeOf(final RunResult result) {
        return switch (result.kind()) {
            case SUCCESS, ERROR -> "200";
            case NO_FUNCTION -> "404";
            case TOO_LARGE -> "413";
            case NOT_RUN, NO_CONCURRENCY -> "429";
            case UNKNOWN, DAMAGED -> "500";
        };
    }

    private static String messageOf(final Event failed, final RunResult result) {
        String message;
        try {
            message = Json.MAPPER.readTree(result.body()).path("errorMessage").asText();
        } catch (final IOException notJson) {
            message = failed.error();
        }
        // SQS accepts neither an empty attribute nor control characters, and Lambda keeps 1 kB.
        return message.isBlank()
                ? failed.condition()
                : message.codePoints()
                        .limit(1_024)
                        .map(c -> c < ' ' && c != '\n' ? ' ' : c)
                        .collect(
                                StringBuilder::new,
                                StringBuilder::appendCodePoint,
                                StringBuilder::append)
                        .toString();
    }
}
