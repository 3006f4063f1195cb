package io.berth.wire;

/** The limits of a function's servers (rule 72). */
public final class ServerLimits {
    /** The feature level from which functions have servers, sticky keys and tenant IDs. */
    public static final int LEVEL = 5;

    /** The feature level from which their queues keep their order, and erring servers rest. */
    public static final int POOL_LEVEL = 6;

    /** The most slots of one server. */
    public static final int SLOTS = 256;

    public static final int PER_FUNCTION = 128;
    public static final int PER_CLUSTER = 4_096;

    /** The longest URL, in bytes. */
    public static final int ADDRESS_BYTES = 128;

    /** The longest path of a health check, in bytes. */
    public static final int CHECK_BYTES = 127;

    private ServerLimits() {}

    /**
     * Returns the longest path of a health check that fits into a seat's code with the other
     * settings.
     */
    public static int checkBytes(final boolean sendsName) {
        return CHECK_BYTES - (sendsName ? ServerAddress.SENDS_NAME.length() : 0);
    }
}
