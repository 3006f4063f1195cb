package io.berth.logs.search;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.berth.logs.LogLine;
import java.util.List;
import java.util.Map;

/**
 * The response to a {@link LogQuery}.
 *
 * @param lines the log lines, oldest first.
 * @param cut whether older lines were omitted to fit the size limit.
 * @param cursor for each worker, the time up to which its lines have been returned.
 * @param unanswered for each worker that failed to respond, the reason.
 * @param filtered whether the node has applied the query's selection. Readers of release 0.5
 *     otherwise repeat it.
 * @param gone the workers that have left the cluster, perhaps with lines that belong in the page.
 *     Each has the epoch time at which it died or left.
 */
public record LogPage(
        List<LogLine> lines,
        boolean cut,
        Map<String, Long> cursor,
        Map<String, String> unanswered,
        boolean filtered,
        @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, Long> gone) {
    /** Creates a page for which no worker is gone. */
    public LogPage(
            final List<LogLine> lines,
            final boolean cut,
            final Map<String, Long> cursor,
            final Map<String, String> unanswered,
            final boolean filtered) {
        this(lines, cut, cursor, unanswered, filtered, Map.of());
    }

    /** Creates a page to which no selection was applied. */
    public LogPage(
            final List<LogLine> lines,
            final boolean cut,
            final Map<String, Long> cursor,
            final Map<String, String> unanswered) {
        this(lines, cut, cursor, unanswered, false);
    }
}
