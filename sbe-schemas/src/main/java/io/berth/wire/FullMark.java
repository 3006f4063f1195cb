package io.berth.wire;

/**
 * The top bit of {@code position} of Waiting: the request waits for a limit or for room on workers,
 * so more requests start no more sandboxes. Set only for an Invoke with {@code mayBook}.
 */
public final class FullMark {
    public static final int BIT = 1 << 31;

    private FullMark() {}

    public static boolean isIn(final long position) {
        return ((int) position & BIT) != 0;
    }
}
