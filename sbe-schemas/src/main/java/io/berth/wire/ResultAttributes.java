package io.berth.wire;

import java.util.Arrays;
import java.util.Objects;

/**
 * What travels with a result, to a caller that has sent attributes or reads a stream. Empty means
 * none. All of it is the function's word; what is too long is cut.
 *
 * @param contentType of the result; at most 256 characters.
 * @param errorType of a function error, such as {@code Runtime.ExitError}; at most 256 characters.
 * @param logTail the last 4,096 bytes that the run printed, if the caller asked for them.
 */
public record ResultAttributes(String contentType, String errorType, byte[] logTail) {
    /** Of a result that has none. */
    public static final ResultAttributes NONE = new ResultAttributes("", "", new byte[0]);

    /** The error type of a result above its limit. */
    public static final String TOO_LARGE = "Function.ResponseSizeTooLarge";

    /** A worker has not let an attempt at a request reach its function. No function can say so. */
    public static final ResultAttributes HELD_BACK =
            new ResultAttributes("", "Berth.AttemptHeldBack", new byte[0]);

    private static final int LONGEST_TEXT = 256;
    private static final int LONGEST_TAIL = 4_096;

    /** Cuts what is too long. */
    public ResultAttributes {
        contentType = contentType.substring(0, Math.min(contentType.length(), LONGEST_TEXT));
        errorType = errorType.substring(0, Math.min(errorType.length(), LONGEST_TEXT));
        if (logTail.length > LONGEST_TAIL) {
            logTail = Arrays.copyOfRange(logTail, logTail.length - LONGEST_TAIL, logTail.length);
        }
    }

    public boolean isHeldBack() {
        return HELD_BACK.errorType.equals(errorType);
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof ResultAttributes that
                && contentType.equals(that.contentType)
                && errorType.equals(that.errorType)
                && Arrays.equals(logTail, that.logTail);
    }

    @Override
    public int hashCode() {
        return Objects.hash(contentType, errorType, Arrays.hashCode(logTail));
    }
}
