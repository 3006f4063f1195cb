package io.berth.wire;

/** The limits of a function's servers (rule 72). */
public final class ServerLimits {
    /** The feature level from which functions have servers, sticky keys and tenant IDs. */
    public static final int LEVEL = 5;

    /** The feature level from which queues keep their order, servers rest, and slots are lent. */
    public static final int POOL_LEVEL = 6;

    /** The most slots of an attached server. */
    public static final int SLOTS = 10_000;

    /** The most seats of one server, and so the most calls that workers pass to it at once. */
    public static final int SEATS = 256;

    public static final int PER_FUNCTION = 128;
    public static final int PER_CLUSTER = 4_096;

    /** The longest URL, in bytes. */
    public static final int ADDRESS_BYTES = 128;

    /** The longest path of a health check, in bytes. */
    public static final int CHECK_BYTES = 127;

    /** The longest text of a server's options, in bytes. */
    public static final int OPTIONS_BYTES = 255;

    /** The most pairs of a front end and a function that borrow slots (rule 76). */
    public static final int BORROWERS = 8_192;

    private ServerLimits() {}
}
