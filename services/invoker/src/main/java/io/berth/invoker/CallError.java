package io.berth.invoker;

import com.fasterxml.jackson.core.JsonToken;
import io.berth.client.InvocationResult;
import io.berth.client.protocol.EndReason;
import io.berth.json.Json;
import io.berth.wire.StartProblemText;
import java.io.IOException;
import java.util.Locale;

/** A function's failure: its {@code errorType}, and the error JSON in Lambda's format. */
public record CallError(String type, byte[] json) {
    private static final String UNKNOWN_TYPE = "Function.Error";

    /** Keeps an error object posted by the runtime unchanged, and builds one for other failures. */
    public static CallError of(final InvocationResult result, final String requestId) {
        final String named = result.attributes().errorType();
        final String type = named.isEmpty() ? typeOf(result.reason()) : named;
        if (isObject(result.payload())) {
            return new CallError(type, result.payload());
        }
        final StartProblemText start = StartProblemText.parse(result.startProblem()).orElse(null);
        if (start != null) {
            final boolean isExit = start.errorType().equals("Runtime.ExitError");
            return of(
                    start.errorType(),
                    isExit ? ofRequest(requestId, start.errorMessage()) : start.errorMessage());
        }
        return of(type, message(result, requestId));
    }

    private static CallError of(final String type, final String message) {
        return new CallError(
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
            return Json.skim(json) == JsonToken.START_OBJECT;
        } catch (final IOException ex) {
            return false;
        }
    }
}
