package io.berth.logs;

import java.util.List;
import java.util.Map;

/**
 * The answer to a {@link LogQuery}.
 *
 * @param lines the oldest first.
 * @param cut older lines were left out, as there were too many.
 * @param cursor by worker, the time up to which its lines are told.
 * @param unanswered by worker, why its lines are missing.
 */
public record LogPage(
        List<LogLine> lines,
        boolean cut,
        Map<String, Long> cursor,
        Map<String, String> unanswered) {}
