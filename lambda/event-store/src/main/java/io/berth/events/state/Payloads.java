package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.berth.aws.Arn;
import io.berth.events.Schedule;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds the JSON of the events that the store creates, in the forms of Lambda and EventBridge. */
final class Payloads {
    private static final JsonFactory JSON = new JsonFactory();
    private static final DateTimeFormatter TIMESTAMP =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /**
     * In a chain of destinations, each record contains the previous one as its request. A larger
     * request is omitted, so that the record stays within Lambda's 6 MB.
     */
    private static final int MAX_REQUEST = 4 << 20;

    /** Terraform's {@code jsonencode} and Go's JSON encoder escape the angle brackets. */
    private static final Pattern ATTRIBUTE =
            Pattern.compile(
                    "(?:<|\\\\u003[cC])aws\\.scheduler\\.(schedule-arn|scheduled-time|execution-id|attempt-number)(?:>|\\\\u003[eE])");

    private Payloads() {}

    static byte[] destinationRecord(
            final Event ended, final byte[] request, final RunResult result) {
        final ObjectNode record =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("version", "1.0")
                        .put(
                                "timestamp",
                                TIMESTAMP.format(Instant.ofEpochMilli(ended.changedAtMs())));
        record.putObject("requestContext")
                .put("requestId", ended.origin().id().toString())
                .put("functionArn", ended.target().arn())
                .put("condition", ended.condition())
                .put("approximateInvokeCount", ended.runs());
        if (request != null && request.length <= MAX_REQUEST) {
            embed(record, "requestPayload", request);
        }
        if (result.kind() == RunResult.Kind.SUCCESS || result.kind() == RunResult.Kind.ERROR) {
            final ObjectNode context =
                    record.putObject("responseContext")
                            .put("statusCode", 200)
                            .put("executedVersion", result.version());
            if (result.kind() == RunResult.Kind.ERROR) {
                context.put("functionError", "Unhandled");
            }
            embed(record, "responsePayload", result.body());
        }
        return record.toString().getBytes(UTF_8);
    }

    /** Adds JSON unchanged, anything else as a string, and nothing if there are no bytes. */
    private static void embed(final ObjectNode record, final String field, final byte[] bytes) {
        final String text = new String(bytes, UTF_8);
        if (isJson(text)) {
            record.putRawValue(field, new RawValue(text));
        } else if (bytes.length > 0) {
            record.put(field, text);
        }
    }

    private static boolean isJson(final String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (final IOException malformed) {
            return false;
        }
    }

    /**
     * Returns a schedule's input with Scheduler's context attributes filled in, or the default
     * event.
     */
    static byte[] scheduled(final Schedule schedule, final UUID id, final long timeMs) {
        final String time = Instant.ofEpochSecond(timeMs / 1_000).toString();
        if (!schedule.input().isEmpty()) {
            return ATTRIBUTE
                    .matcher(schedule.input())
                    .replaceAll(
                            found ->
                                    switch (found.group(1)) {
                                        case "schedule-arn" ->
                                                Matcher.quoteReplacement(schedule.arn());
                                        case "scheduled-time" -> time;
                                        case "execution-id" -> id.toString();
                                        default -> "1";
                                    })
                    .getBytes(UTF_8);
        }
        final ObjectNode event =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("version", "0")
                        .put("id", id.toString())
                        .put("detail-type", "Scheduled Event")
                        .put("source", "aws.events")
                        .put("account", Arn.ACCOUNT)
                        .put("time", time)
                        .put("region", schedule.target().region());
        event.putArray("resources").add(schedule.arn());
        event.putObject("detail");
        return event.toString().getBytes(UTF_8);
    }

    /**
     * Returns the most that the bytes take when escaped twice: in a record, and in its message to a
     * queue.
     */
    static int escapedBytes(final byte[] bytes) {
        int sum = 0;
        for (final byte one : bytes) {
            if (one < 0) {
                // Invalid UTF-8 becomes the replacement character.
                sum += 3;
            } else if (one < ' ') {
                sum += 7;
            } else {
                sum += one == '"' || one == '\\' ? 4 : 1;
            }
        }
        return sum;
    }
}
