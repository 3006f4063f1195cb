package io.berth.logs;

/**
 * One line that a function has printed.
 *
 * @param timeMs epoch time on the worker's clock.
 * @param function the function's name, followed by {@code :N} for a published version.
 * @param invocationId the call's ID in decimal, or empty if the line belongs to no call.
 * @param requestId the request ID that the function received; may be empty.
 */
public record LogLine(
        long timeMs,
        String worker,
        String function,
        String invocationId,
        String requestId,
        String text) {
    /** Function logs truncate request IDs to this length. */
    public static final int MOST_ID_LENGTH = 128;
}
