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

    /** The reason why the guest's program stopped. */
    public enum Cause {
        /** The program exited by itself. */
        EXITED,
        /** A signal killed the program. As in a shell, exit status 128 + N counts as signal N. */
        SIGNALLED,
        /** The guest exceeded its memory limit. */
        OUT_OF_MEMORY,
        /** {@link Guest#kill} was called. */
        KILLED
    }

    static GuestEnd ofStatus(final int status) {
        return status > SIGNALLED_FROM && status <= SIGNALLED_FROM + LAST_SIGNAL
                ? new GuestEnd(Cause.SIGNALLED, status - SIGNALLED_FROM)
                : new GuestEnd(Cause.EXITED, status);
    }
}
