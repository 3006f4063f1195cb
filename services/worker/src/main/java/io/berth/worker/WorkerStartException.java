package io.berth.worker;

/** Thrown if a worker cannot start. The message is one line for the operator. */
public final class WorkerStartException extends RuntimeException {

    /** The exit code for a missing or invalid configuration value. */
    static final int CONFIGURATION = 2;

    /** The exit code for a host resource, such as a port, that is in use or missing. */
    static final int RESOURCE = 3;

    private final int exitCode;

    private WorkerStartException(final int exitCode, final String message) {
        super(message);
        this.exitCode = exitCode;
    }

    static WorkerStartException badConfiguration(final String message) {
        return new WorkerStartException(CONFIGURATION, message);
    }

    static WorkerStartException missingResource(final String message) {
        return new WorkerStartException(RESOURCE, message);
    }

    public int exitCode() {
        return exitCode;
    }
}
