package io.berth.logs.search;

import java.util.List;
import java.util.Map;

/**
 * The response to a {@link LogScan}.
 *
 * @param events every wanted line in {@code covered}, oldest first.
 * @param covered the part of the requested range that has been read. No line will be added to it.
 * @param cut whether the limits have left out lines that could be read now.
 * @param streams the streams that were read and have any lines, in or outside the range.
 * @param unanswered for each worker whose lines are missing, the reason. One that has died or left
 *     has a {@link LogEvent#marksGap gap} among the events instead.
 */
public record LogSlice(
        List<LogEvent> events,
        LogRange covered,
        boolean cut,
        List<LogStream> streams,
        Map<String, String> unanswered) {}
