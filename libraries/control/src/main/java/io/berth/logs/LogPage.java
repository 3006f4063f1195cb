package io.berth.logs;

import java.util.List;
import java.util.Map;

/**
 * The response to a {@link LogQuery}.
 *
 * @param lines the log lines, oldest first.
 * @param cut whether older lines were omitted to fit the size limit.
 * @param cursor for each worker, the time up to which its lines have been returned.
 * @param unanswered for each worker that failed to respond, the reason.
 */
public record LogPage(
        List<LogLine> lines,
        boolean cut,
        Map<String, Long> cursor,
        Map<String, String> unanswered) {}
