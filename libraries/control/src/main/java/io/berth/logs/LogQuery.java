package io.berth.logs;

import java.util.Map;

/**
 * Asks a node for the newest log lines of a function on all workers.
 *
 * @param function {@code NAME} for all versions, or {@code NAME:QUALIFIER}.
 * @param call an invocation ID or request ID to filter by, or empty for all lines.
 * @param afterMs the epoch time after which lines are returned.
 * @param cursor the previous page's cursor, to get only newer lines; otherwise empty.
 * @param lines the maximum number of lines, 0 to {@link NewestLines#MOST_LINES}.
 */
public record LogQuery(
        String tenant,
        String function,
        String call,
        long afterMs,
        Map<String, Long> cursor,
        int lines) {
    /** The path of the query on the control services of nodes and workers. */
    public static final String PATH = "/logs";

    /** The timeout for a node's response. */
    public static final int LIMIT_MS = 20_000;

    /** Function logs truncate request IDs to this length. */
    public static final int MOST_ID_LENGTH = 128;

    /** Returns the query for all lines logged since the given page. */
    public LogQuery after(final LogPage page) {
        return new LogQuery(tenant, function, call, afterMs, page.cursor(), NewestLines.MOST_LINES);
    }
}
