package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/**
 * What came of an event's call.
 *
 * @param version the version that ran, or empty.
 * @param body the response, the error's JSON, or the reason why the function did not run.
 */
public record RunResult(Kind kind, String version, byte[] body) {
    /** The kinds of result. The first three count as a run. */
    public enum Kind {
        SUCCESS,
        ERROR,
        /** The function may have run. */
        UNKNOWN,
        /** The call was throttled, or the cluster was unavailable. */
        NOT_RUN,
        NO_CONCURRENCY,
        NO_FUNCTION,
        TOO_LARGE,
        /** The payload was lost to damage on disk. */
        DAMAGED;

        public boolean isRun() {
            return compareTo(UNKNOWN) <= 0;
        }
    }

    /** The part of an error that an event's row keeps. */
    public static final int KEPT_BYTES = 256;

    static final String LOST_PAYLOAD =
            "the payload was damaged on the event store's disk; send the event again";

    private static final byte[] CUT = "...".getBytes(UTF_8);

    public static RunResult of(final Kind kind, final String reason) {
        return new RunResult(kind, "", reason.getBytes(UTF_8));
    }

    /** Returns the result for an event that has lost its payload. */
    public static RunResult ofLostPayload() {
        return of(Kind.DAMAGED, LOST_PAYLOAD);
    }

    /** Returns the result with only as much of its body as the event's row keeps. */
    public RunResult brief() {
        if (kind == Kind.SUCCESS) {
            return new RunResult(kind, version, new byte[0]);
        }
        if (body.length <= KEPT_BYTES) {
            return this;
        }
        int end = KEPT_BYTES - CUT.length;
        while (end > 0 && (body[end] & 0xC0) == 0x80) {
            end--; // Cut between characters of UTF-8.
        }
        final byte[] kept = Arrays.copyOf(body, end + CUT.length);
        System.arraycopy(CUT, 0, kept, end, CUT.length);
        return new RunResult(kind, version, kept);
    }
}
