package io.berth.isolation;

/**
 * Why a guest has ended.
 *
 * @param number the exit status for {@link Cause#EXITED}, else the signal.
 */
public record GuestEnd(Cause cause, int number) {
    static final int SIGKILL = 9;
    private static final int SIGNALLED_FROM = 128;
    private static final int LAST_SIGNAL = 64;

    /** What ended it. */
    public enum Cause {
        /** The program ended by itself. */
        EXITED,
        /** As in a shell, an exit status of 128 plus a signal's number counts as that signal. */
        SIGNALLED,
        /** It needed more memory than it may have. */
        OUT_OF_MEMORY,
        /** By {@link Guest#kill}. */
        KILLED
    }

    static GuestEnd ofStatus(final int status) {
        return status > SIGNALLED_FROM && status <= SIGNALLED_FROM + LAST_SIGNAL
                ? new GuestEnd(Cause.SIGNALLED, status - SIGNALLED_FROM)
                : new GuestEnd(Cause.EXITED, status);
    }
}
