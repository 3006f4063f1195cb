package io.berth.logs.search;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Map;

/**
 * Asks a node for the newest log lines of a function on all workers.
 *
 * @param function {@code NAME} for all versions, or {@code NAME:QUALIFIER}.
 * @param call an invocation ID or request ID to filter by, or empty for all lines.
 * @param afterMs the epoch time after which lines are returned.
 * @param cursor the previous page's cursor, to get only newer lines; otherwise empty.
 * @param lines the maximum number of lines, 0 to {@link NewestLines#MOST_LINES}.
 * @param text the text of the {@link LogSelection}.
 * @param level the level of the selection, or empty for all.
 */
public record LogQuery(
        String tenant,
        String function,
        String call,
        long afterMs,
        Map<String, Long> cursor,
        int lines,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String text,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String level) {
    /** The path of the query on the control services of nodes and workers. */
    public static final String PATH = "/logs";

    /** The timeout for a node's response. */
    public static final int LIMIT_MS = 20_000;

    /** Creates a query without a selection. */
    public LogQuery(
            final String tenant,
            final String function,
            final String call,
            final long afterMs,
            final Map<String, Long> cursor,
            final int lines) {
        this(tenant, function, call, afterMs, cursor, lines, "", "");
    }

    /** Returns the messages that are wanted. See {@link LogPage#filtered}. */
    public LogSelection selection() {
        return LogSelection.of(text, level);
    }

    /** Returns the same query for another function. */
    public LogQuery of(final String other) {
        return new LogQuery(tenant, other, call, afterMs, cursor, lines, text, level);
    }

    /** Returns the query for all lines logged since a page's cursor. */
    public LogQuery after(final Map<String, Long> seen) {
        return new LogQuery(
                tenant, function, call, afterMs, seen, NewestLines.MOST_LINES, text, level);
    }
}
