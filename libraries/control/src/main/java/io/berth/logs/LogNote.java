package io.berth.logs;

/**
 * Asks a node to add a line to a function's log, about something that only a front end has seen.
 *
 * @param function {@code NAME} or {@code NAME:QUALIFIER}.
 * @param workerId the worker that ran the call, or 0 if the call did not run.
 * @param invocationId the call's invocation ID, or 0 if it has none.
 */
public record LogNote(
        String tenant,
        String function,
        long workerId,
        long invocationId,
        String requestId,
        String text) {
    /** The path of the request on the control services of nodes and workers. */
    public static final String PATH = "/log-note";

    /** The timeout for a worker's response. */
    public static final int LIMIT_MS = 2_000;

    /**
     * A note as forwarded to a worker, which identifies functions by ID instead of tenant.
     *
     * @param function {@code NAME} or {@code NAME:VERSION}.
     */
    public record ToWorker(
            String function, long functionId, long invocationId, String requestId, String text) {}
}
