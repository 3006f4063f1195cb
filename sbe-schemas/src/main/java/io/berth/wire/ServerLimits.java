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

    /** The most borrowers: a front end has one for each function, team and model (rule 76). */
    public static final int BORROWERS = 8_192;

    /** The longest text of a server's models, with a space between them, in bytes. */
    public static final int MODELS_BYTES = 512;

    /** The model of a request that any server can take. */
    public static final String ANY_MODEL = "*";

    /** The highest weight of a server or a team. */
    public static final int WEIGHT = 100;

    /** A server's turns are this far apart, divided by its weight. */
    public static final int ROUND = 720_720;

    public static final int TEAMS_PER_POOL = 64;
    public static final int TEAMS_PER_CLUSTER = 4_096;
    public static final int TEAM_NAME_BYTES = 64;

    private ServerLimits() {}

    /** Returns N of the name {@code server-N}, which is the index in a server's ID plus one. */
    public static int numberOf(final long serverId) {
        return (int) (serverId % PER_CLUSTER) + 1;
    }
}
