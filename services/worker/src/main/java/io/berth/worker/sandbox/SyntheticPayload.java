package io.berth.worker.sandbox;

import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/**
 * The payload of a synthetic function, which sets its run time. There are three forms:
 *
 * <ul>
 *   <li>8 bytes, little-endian: run time in nanoseconds, below 2^61;
 *   <li>text: run time in microseconds as 1 to 12 decimal digits, then optionally {@code ,fail};
 *   <li>24 bytes or more: the run time as in the first form, {@link #ECHO} in ASCII, then any
 *       bytes. The result is the whole payload.
 * </ul>
 *
 * An empty payload returns immediately. Anything else is a function error.
 */
public final class SyntheticPayload {
    /** The run time returned for a malformed payload. */
    public static final long NOT_UNDERSTOOD = -1;

    /** The marker after the run time that requests the payload back as the result. */
    public static final String ECHO = "echo me!";

    /** The minimum length of a payload that is echoed. */
    public static final int MIN_ECHO_LENGTH = 24;

    private static final int BINARY_LENGTH = Long.BYTES;
    private static final byte[] ECHO_BYTES = ECHO.getBytes(StandardCharsets.US_ASCII);
    private static final long BINARY_LIMIT = 1L << 61;
    private static final int MAX_DIGITS = 12;
    private static final byte[] FAIL = ",fail".getBytes(StandardCharsets.US_ASCII);

    private SyntheticPayload() {}

    /** Returns the run time in nanoseconds, or {@link #NOT_UNDERSTOOD}. */
    public static long runTimeNs(final DirectBuffer payload, final int offset, final int length) {
        if (length == 0) {
            return 0;
        }
        if (length == BINARY_LENGTH || echoes(payload, offset, length)) {
            final long value = payload.getLong(offset, java.nio.ByteOrder.LITTLE_ENDIAN);
            if (value >= 0 && value < BINARY_LIMIT) {
                return value;
            }
        }
        final int digits = length - (fails(payload, offset, length) ? FAIL.length : 0);
        if (digits < 1 || digits > MAX_DIGITS) {
            return NOT_UNDERSTOOD;
        }
        long micros = 0;
        for (int i = 0; i < digits; i++) {
            final byte digit = payload.getByte(offset + i);
            if (digit < '0' || digit > '9') {
                return NOT_UNDERSTOOD;
            }
            micros = micros * 10 + (digit - '0');
        }
        return micros * 1_000;
    }

    /** Returns whether the payload asks to be echoed as the result. */
    public static boolean echoes(final DirectBuffer payload, final int offset, final int length) {
        if (length < MIN_ECHO_LENGTH) {
            return false;
        }
        for (int i = 0; i < ECHO_BYTES.length; i++) {
            if (payload.getByte(offset + BINARY_LENGTH + i) != ECHO_BYTES[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the payload asks for a function error. */
    public static boolean fails(final DirectBuffer payload, final int offset, final int length) {
        if (length <= FAIL.length || echoes(payload, offset, length)) {
            return false;
        }
        for (int i = 0; i < FAIL.length; i++) {
            if (payload.getByte(offset + length - FAIL.length + i) != FAIL[i]) {
                return false;
            }
        }
        return true;
    }

    /** Encodes a payload in the text form. */
    public static byte[] encode(final long runTimeMicros, final boolean fail) {
        return (runTimeMicros + (fail ? ",fail" : "")).getBytes(StandardCharsets.US_ASCII);
    }
}
