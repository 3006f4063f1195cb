package io.berth.front.invoke;

import com.fasterxml.jackson.core.JsonToken;
import io.berth.client.InvocationResult;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.http.Json;
import java.io.IOException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a function has failed, as the JSON that Lambda's callers read.
 *
 * @param type its {@code errorType}.
 */
record FunctionError(String type, byte[] json) {
    private static final String UNKNOWN_TYPE = "Function.Error";

    /** Of a failed start the cell keeps one line, which has what the runtime said in it. */
    private static final Pattern START_PROBLEM =
            Pattern.compile(
                    "(?:the last one on |\\): )\\S+: ([\\w.$]+): (.*?)(?:, retry after \\d+ ms)?$");

    /** What a runtime has posted stays as it is; all else is put into the same form. */
    static FunctionError of(final InvocationResult result, final String requestId) {
        final String named = result.attributes().errorType();
        final String type = named.isEmpty() ? typeOf(result.reason()) : named;
        if (isObject(result.payload())) {
            return new FunctionError(type, result.payload());
        }
        final Matcher start = START_PROBLEM.matcher(result.message());
        if (result.end() == ClientEnd.NOT_RUN && start.find()) {
            final boolean isExit = start.group(1).equals("Runtime.ExitError");
            return of(
                    start.group(1), isExit ? ofRequest(requestId, start.group(2)) : start.group(2));
        }
        return of(type, message(result, requestId));
    }

    private static FunctionError of(final String type, final String message) {
        return new FunctionError(
                type,
                Json.bytes(Json.object().put("errorType", type).put("errorMessage", message)));
    }

    private static String ofRequest(final String requestId, final String text) {
        return "RequestId: " + requestId + " Error: " + text;
    }

    private static String typeOf(final EndReason reason) {
        return switch (reason) {
            case TIMED_OUT -> "Sandbox.Timedout";
            case CANCELLED -> "Sandbox.Cancelled";
            case START_FAILED, DEADLINE -> "Runtime.InitError";
            default -> UNKNOWN_TYPE;
        };
    }

    private static String message(final InvocationResult result, final String requestId) {
        if (result.reason() == EndReason.TIMED_OUT) {
            return ofRequest(
                    requestId,
                    String.format(
                            Locale.ROOT,
                            "Task timed out after %.2f seconds",
                            result.runNs() / 1e9));
        }
        return result.payload().length == 0 ? result.message() : result.text();
    }

    private static boolean isObject(final byte[] json) {
        try {
            return InvokeInput.skim(json) == JsonToken.START_OBJECT;
        } catch (final IOException ex) {
            return false;
        }
    }
}
