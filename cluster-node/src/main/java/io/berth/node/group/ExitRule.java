package io.berth.node.group;

/**
 * Concludes from the ends of successive connections that a member's process has ended. Its kernel
 * closes the connection, and refuses the next. A frozen process or a lost packet does neither, and
 * after a mere reset the next connection succeeds. It has no clock and no socket.
 */
public final class ExitRule {
    private static final long PAUSE_MS = 250;

    /** The kernel may close the port last, and accept connections until then. */
    private static final int QUICK_ATTEMPTS = 3;

    private static final long BRIEF_MS = 100;

    private int attempts;

    /** How a connection, or the attempt to open it, has ended. */
    public enum End {
        CLOSED,
        REFUSED,
        UNKNOWN
    }

    /** Returns whether the process has ended. {@code heldMs} is negative if it did not connect. */
    public boolean onEnd(final End end, final long heldMs) {
        final boolean isExit = end == End.REFUSED && attempts > 0;
        // A port that closes every connection at once gets only a few before each pause.
        final boolean isNews = heldMs >= 0 && (attempts == 0 || heldMs > BRIEF_MS);
        attempts = end != End.CLOSED ? 0 : isNews ? QUICK_ATTEMPTS : Math.max(0, attempts - 1);
        return isExit;
    }

    /** Returns the time until the next attempt. */
    public long pauseMs() {
        return attempts > 0 ? 0 : PAUSE_MS;
    }
}
