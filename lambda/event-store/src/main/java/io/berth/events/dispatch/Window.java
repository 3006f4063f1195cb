package io.berth.events.dispatch;

/**
 * How many calls of one function may be open. It grows while calls are admitted and halves at a
 * refusal, so that a throttled function does not flood the two Raft logs.
 */
final class Window {
    private static final int FIRST_SIZE = 8;
    private static final long FIRST_PAUSE_MS = 100;
    private static final long LONGEST_PAUSE_MS = 30_000;

    /** A window that has been full for this long doubles, since long calls report no success. */
    private static final long GROWTH_MS = 1_000;

    private int size = FIRST_SIZE;
    private long pauseMs;
    private long pausedUntilMs;
    private long changedMs;
    private long cutMs = -1;

    /** Returns the time from which another call may open. */
    long opensAtMs(final int open) {
        return Math.max(pausedUntilMs, open < size ? 0 : changedMs + GROWTH_MS);
    }

    void onOpen(final int openBefore, final long nowMs) {
        if (openBefore >= size) {
            size = 2 * size;
        }
        changedMs = nowMs;
    }

    void onRun(final int open) {
        size += open >= size ? 1 : 0;
        pauseMs = 0;
        pausedUntilMs = 0;
    }

    /** Calls that were opened before the last cut count as one refusal with it. */
    void onRefusal(final long openedMs, final long nowMs) {
        if (openedMs > cutMs) {
            size = Math.max(1, size / 2);
            pauseMs = Math.min(Math.max(FIRST_PAUSE_MS, 2 * pauseMs), LONGEST_PAUSE_MS);
            pausedUntilMs = nowMs + pauseMs;
            changedMs = nowMs;
            cutMs = nowMs;
        }
    }
}
