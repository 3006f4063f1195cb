package io.berth.front.invoke;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonToken;
import io.berth.config.TextFile;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.json.Json;
import io.berth.wire.TenantIds;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.List;

/** Reads the headers and payload of an Invoke request, and validates them as Lambda does. */
public final class InvokeInput {
    private static final int MAX_CLIENT_CONTEXT = 3_583;
    private static final List<String> TYPES = List.of("RequestResponse", "Event", "DryRun");
    private static final List<String> LOG_TYPES = List.of("None", "Tail");
    private static final String NOT_JSON =
            "Could not parse request body into json: Could not parse payload into json: ";

    // AsciiString keeps its hash code, which Netty would recompute for a String on every lookup.
    private static final AsciiString TYPE = AsciiString.cached("X-Amz-Invocation-Type");
    private static final AsciiString TENANT_ID = AsciiString.cached("X-Amz-Tenant-Id");
    private static final AsciiString DURABLE_NAME =
            AsciiString.cached("X-Amz-Durable-Execution-Name");
    private static final AsciiString LOG_TYPE = AsciiString.cached("X-Amz-Log-Type");
    private static final AsciiString CLIENT_CONTEXT = AsciiString.cached("X-Amz-Client-Context");

    private InvokeInput() {}

    /** Returns the invocation type; rejects kinds of call that Berth lacks. */
    static String type(final Request request) {
        final String type = choice(request, TYPE, "invocationType", TYPES);
        // Silently ignoring this header would break a guarantee that the caller relies on.
        if (request.header(DURABLE_NAME) != null) {
            throw LambdaError.unsupported("DurableExecutionName");
        }
        return type;
    }

    /** Returns the tenant ID, or an empty string if there is none. */
    static String tenantId(final Request request) {
        if (request.header(TENANT_ID) == null) {
            return "";
        }
        // A proxy may have added its header to the caller's, so two of them must be invalid.
        final String id = String.join(",", request.headers().getAll(TENANT_ID));
        if (!TenantIds.isValid(id)) {
            final String constraint =
                    id.length() > TenantIds.MAX_LENGTH
                            ? "have length less than or equal to " + TenantIds.MAX_LENGTH
                            : "satisfy regular expression pattern: " + TenantIds.PATTERN;
            throw LambdaError.validation(
                    List.of(LambdaError.violation(id, "tenantId", constraint)));
        }
        return id;
    }

    static boolean isEvent(final Request request) {
        return "Event".equals(request.header(TYPE));
    }

    static boolean wantsLogTail(final Request request) {
        return choice(request, LOG_TYPE, "logType", LOG_TYPES).equals("Tail");
    }

    /** Returns the header's value, which must be in {@code allowed}; the first is the default. */
    private static String choice(
            final Request request,
            final AsciiString header,
            final String field,
            final List<String> allowed) {
        final String value = request.headers().get(header, allowed.get(0));
        if (!allowed.contains(value)) {
            throw LambdaError.validation(
                    List.of(
                            LambdaError.violation(
                                    value, field, "satisfy enum value set: " + allowed)));
        }
        return value;
    }

    /** Returns the decoded client context JSON, or an empty string if there is none. */
    static String clientContext(final Request request) {
        final String encoded = request.headers().get(CLIENT_CONTEXT, "");
        if (encoded.isEmpty()) {
            return "";
        }
        try {
            final byte[] json = Base64.getDecoder().decode(encoded);
            if (encoded.length() <= MAX_CLIENT_CONTEXT
                    && Json.skim(json) == JsonToken.START_OBJECT) {
                return UTF_8.newDecoder().decode(ByteBuffer.wrap(withoutMark(json))).toString();
            }
        } catch (final IOException | IllegalArgumentException ignored) {
            // The exception below describes the valid format.
        }
        throw LambdaError.invalidContent(
                "Client context must be a JSON object in Base64, of at most "
                        + MAX_CLIENT_CONTEXT
                        + " bytes.");
    }

    /** Returns the payload, which must be valid JSON or empty. */
    static byte[] payload(final Request request) {
        final byte[] payload = withoutMark(request.body());
        try {
            return Json.skim(payload) == null ? new byte[0] : payload;
        } catch (final IOException ex) {
            throw LambdaError.invalidContent(
                    NOT_JSON + inLambdasWords(ex.getMessage(), payload[0] & 0xFF));
        }
    }

    /** Lambda's older Jackson calls a first byte that is no UTF-8 an unexpected character. */
    private static String inLambdasWords(final String message, final int firstByte) {
        return firstByte > Byte.MAX_VALUE && Character.isISOControl(firstByte)
                ? message.replace(
                                "Invalid UTF-8 start byte 0x" + Integer.toHexString(firstByte),
                                "Unexpected character ((CTRL-CHAR, code "
                                        + firstByte
                                        + ")): expected a valid value (JSON String, Number, Array, Object or token 'null', 'true' or 'false')")
                        .replace("column: 2]", "column: 1]")
                : message;
    }

    /**
     * Removes a byte order mark and converts UTF-16: Windows writes both, runtimes read neither.
     */
    private static byte[] withoutMark(final byte[] text) {
        // Every mark begins with a byte above ASCII, and no JSON does.
        if (text.length == 0 || text[0] >= 0) {
            return text;
        }
        try {
            return TextFile.text(text).getBytes(UTF_8);
        } catch (final CharacterCodingException notText) {
            return text;
        }
    }
}
