package io.berth.ops.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.protocol.EndReason;
import io.berth.json.Json;
import io.berth.ops.admin.InvokeTool;
import io.berth.text.PlainText;
import io.berth.wire.ResultAttributes;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the error message and the advice for a failed call. */
public final class CallAdvice {
    private CallAdvice() {}

    /** Returns the error line for a call that did not return a result. */
    public static String failure(final InvokeTool.Answer answer, final String name) {
        final String inBody =
                answer.reason() == EndReason.FUNCTION_ERROR ? thrown(answer.result()) : "";
        // An attached server's body is its own, so only the error type has its status.
        final String thrown =
                inBody.isEmpty() && answer.reason() == EndReason.FUNCTION_ERROR
                        ? answer.errorType()
                        : inBody;
        return PlainText.printable(
                "function "
                        + name
                        + (thrown.isEmpty()
                                ? " did not return a result: " + answer.message()
                                : " failed: " + thrown));
    }

    /**
     * Returns the type and the first line of an error in Lambda's format; empty for other bytes.
     */
    static String thrown(final byte[] error) {
        try {
            final JsonNode json = Json.MAPPER.readTree(error);
            return Stream.of("errorType", "errorMessage")
                    .flatMap(field -> json.path(field).asText("").lines().limit(1))
                    .collect(Collectors.joining(": "));
        } catch (final IOException ex) {
            return "";
        }
    }

    /** Returns one line, or an empty string if there is no advice. */
    public static String after(
            final InvokeTool.Answer answer, final String tenant, final String name) {
        return switch (answer.reason()) {
            case START_FAILED -> "to see the function's output: berth logs " + tenant + "/" + name;
            case TIMED_OUT ->
                    "the function timed out; to allow more time, raise its setting --timeout";
            case PAYLOAD_TOO_LARGE ->
                    "to see or raise the cluster's payload limit: berth policy show, berth policy set --max-payload";
            case TENANT_ID ->
                    "give --tenant-id if the function has --tenant-isolation, and only then";
            case FUNCTION_ERROR ->
                    ResultAttributes.TOO_LARGE.equals(answer.errorType())
                            ? "the response is too large; a streaming function can return up to 200 MiB to 'berth invoke --stream'"
                            : "";
            default -> "";
        };
    }
}
