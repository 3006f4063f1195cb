package io.berth.node.member;

/** Thrown when a node cannot start for a known reason, which the message states in one line. */
public final class NodeStartException extends RuntimeException {

    /** The command line or the configuration is wrong. */
    public static final int EXIT_CONFIGURATION = 2;

    /** The host is unsuitable: a directory or port is unavailable, or shared memory is short. */
    public static final int EXIT_ENVIRONMENT = 3;

    private final int exitCode;

    private NodeStartException(final int exitCode, final String message) {
        super(message, null, false, false);
        this.exitCode = exitCode;
    }

    public static NodeStartException badConfiguration(final String message) {
        return new NodeStartException(EXIT_CONFIGURATION, message);
    }

    public static NodeStartException badEnvironment(final String message) {
        return new NodeStartException(EXIT_ENVIRONMENT, message);
    }

    public int exitCode() {
        return exitCode;
    }
}
