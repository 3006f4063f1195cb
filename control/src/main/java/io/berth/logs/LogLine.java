package io.berth.logs;

/**
 * One line that a function has printed.
 *
 * @param timeMs since 1970, by the clock of its worker.
 * @param function its name, with {@code :N} where it is a published version.
 * @param invocationId in decimal; empty where the line belongs to no call.
 * @param requestId as the function was told it; may be empty.
 */
public record LogLine(
        long timeMs,
        String worker,
        String function,
        String invocationId,
        String requestId,
        String text) {}
