package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.berth.isolation.GuestEnd;
import io.berth.json.JsonText;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import io.berth.wire.StartProblemText;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A function error in Lambda's format.
 *
 * @param body the caller's response: JSON with errorType and errorMessage, or the runtime's body.
 */
record FunctionError(String type, String message, byte[] body) {
    /** A longer body is replaced by one that holds only the start of the error message. */
    static final int MAX_BYTES = PayloadLimits.INLINE;

    static final String TIMED_OUT = "Sandbox.Timedout";

    private static final int MOST_CHARS = 4_096;

    private static final Pattern LOAD_FAILURE =
            Pattern.compile(
                    "ImportError|ModuleNotFoundError|LoadError|UnsupportedClassVersionError|UnsatisfiedLinkError|NODE_MODULE_VERSION|Cannot find (module|package)");

    /** Field names are not cached: Jackson would retain thousands of them, of any length. */
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

    private static final Map<Integer, String> SIGNALS =
            Map.of(
                    4,
                    "illegal instruction",
                    6,
                    "aborted",
                    7,
                    "bus error",
                    9,
                    "killed",
                    11,
                    "segmentation fault",
                    13,
                    "broken pipe",
                    15,
                    "terminated");

    static FunctionError of(final String type, final String message) {
        final String json =
                "{\"errorType\":" + quoted(type) + ",\"errorMessage\":" + quoted(message) + "}";
        return new FunctionError(type, message, json.getBytes(UTF_8));
    }

    static String quoted(final String text) {
        final String cut = text.length() <= MOST_CHARS ? text : text.substring(0, MOST_CHARS) + "…";
        return JsonText.quoted(cut);
    }

    /**
     * Parses an error that a runtime posted. The body may be malformed.
     *
     * @param typeHeader the error type header, or null if it is absent.
     */
    static FunctionError posted(final String typeHeader, final byte[] body) {
        String type = typeHeader == null ? "Runtime.Unknown" : typeHeader;
        String message = new String(body, UTF_8);
        try (JsonParser json = JSON.createParser(message)) {
            final boolean isObject = json.nextToken() == JsonToken.START_OBJECT;
            while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
                final String name = json.currentName();
                if (json.nextToken() != JsonToken.VALUE_STRING) {
                    json.skipChildren();
                } else if (name.equals("errorType")) {
                    type = json.getText();
                } else if (name.equals("errorMessage")) {
                    message = json.getText();
                }
            }
        } catch (final IOException ignored) {
            // The body is truncated or not JSON: use the fields read so far.
        }
        return body.length == 0 || body.length > MAX_BYTES
                ? of(type, message)
                : new FunctionError(type, message, body);
    }

    static FunctionError tooLarge() {
        return of(
                ResultAttributes.TOO_LARGE,
                "Response payload size exceeded maximum allowed payload size ("
                        + PayloadLimits.WHOLE
                        + " bytes).");
    }

    static FunctionError timedOut(final long timeoutNs) {
        return of(
                TIMED_OUT,
                String.format(Locale.ROOT, "Task timed out after %.2f seconds", timeoutNs / 1e9));
    }

    static FunctionError ended(final GuestEnd end, final int memoryMb) {
        return of(
                end.cause() == GuestEnd.Cause.OUT_OF_MEMORY
                        ? "Runtime.OutOfMemory"
                        : "Runtime.ExitError",
                end.equals(new GuestEnd(GuestEnd.Cause.EXITED, 0))
                        ? "Runtime exited without providing a reason"
                        : "Runtime exited with error: " + describe(end, memoryMb));
    }

    /** Returns how a process ended, in Lambda's words. */
    static String describe(final GuestEnd end, final int memoryMb) {
        return switch (end.cause()) {
            case EXITED -> "exit status " + end.number();
            case SIGNALLED, KILLED ->
                    "signal: " + SIGNALS.getOrDefault(end.number(), Integer.toString(end.number()));
            case OUT_OF_MEMORY -> "signal: killed (out of memory: it has " + memoryMb + " MB)";
        };
    }

    /**
     * Appends a remark to the message if a module failed to load, and keeps the other fields.
     *
     * @param remark names the runtime's requested and actual version, or is empty if they match.
     */
    FunctionError withVersions(final String remark) {
        if (remark.isEmpty() || !LOAD_FAILURE.matcher(type + " " + message).find()) {
            return this;
        }
        final StringWriter text = new StringWriter();
        try (JsonParser json = JSON.createParser(new String(body, UTF_8));
                JsonGenerator copy = JSON.createGenerator(text)) {
            while (json.nextToken() != null) {
                if (json.hasToken(JsonToken.VALUE_STRING)
                        && json.getParsingContext().getNestingDepth() == 1
                        && "errorMessage".equals(json.currentName())) {
                    copy.writeString(json.getText() + remark);
                } else {
                    copy.copyCurrentEvent(json);
                }
            }
        } catch (final IOException malformed) {
            return this;
        }
        return posted(type, text.toString().getBytes(UTF_8));
    }

    boolean isTimeout() {
        return type.equals(TIMED_OUT);
    }

    /** Returns this error with the request id prefixed to its message. */
    FunctionError forRequest(final String requestId) {
        return of(type, "RequestId: " + requestId + " Error: " + message);
    }

    @Override
    public String toString() {
        return new StartProblemText(type, message).toString();
    }
}
