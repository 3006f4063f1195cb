package io.berth.logs;

import java.util.Map;

/**
 * Asks a node for the newest lines of a function on all workers.
 *
 * @param function a name for all its versions, or {@code NAME:QUALIFIER}.
 * @param call invocation id or request id; empty: all lines.
 * @param afterMs only lines that are younger; since 1970.
 * @param cursor of the page before, for the lines that came since; else empty.
 * @param lines 0 to {@link NewestLines#MOST_LINES}.
 */
public record LogQuery(
        String tenant,
        String function,
        String call,
        long afterMs,
        Map<String, Long> cursor,
        int lines) {
    /** At nodes and at workers. */
    public static final String PATH = "/logs";

    /** How long a node may take. */
    public static final int LIMIT_MS = 20_000;

    /** Logs have no more of a request id. */
    public static final int MOST_ID_LENGTH = 128;

    /** Asks for all that came since a page. */
    public LogQuery after(final LogPage page) {
        return new LogQuery(tenant, function, call, afterMs, page.cursor(), NewestLines.MOST_LINES);
    }
}
