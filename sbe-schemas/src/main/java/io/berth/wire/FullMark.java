package io.berth.wire;

/**
 * The top bit of {@code position} in a Waiting message: the request is blocked by a limit or by
 * worker capacity, so more requests would not help. Set only for an Invoke with {@code mayBook}.
 */
public final class FullMark {
    public static final int BIT = 1 << 31;

    private FullMark() {}

    public static boolean isIn(final long position) {
        return ((int) position & BIT) != 0;
    }
}
