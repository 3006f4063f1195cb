package io.berth.front.lambda;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.berth.front.http.LambdaError;
import io.berth.logs.LogLine;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogSelection;
import io.berth.logs.search.LogSelection.Level;
import io.berth.logs.search.NewestLines;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Selects the log messages that the console shows, by text and level. */
final class LogFilter {
    private static final int LINES = 500;

    /**
     * A line, with its text as {@code berth logs} shows it; {@code shown} is empty if it hides the
     * line.
     */
    record Line(@JsonUnwrapped LogLine line, Level level, List<String> shown) {}

    /**
     * A {@link LogPage} with the selected lines.
     *
     * @param searched how many lines they were selected from.
     */
    record Page(
            List<Line> lines,
            boolean cut,
            Map<String, Long> cursor,
            Map<String, String> unanswered,
            Map<String, Long> gone,
            int searched) {}

    private final LogSelection selection;

    /** Either argument may be null or empty, which selects all messages. */
    LogFilter(final String text, final String level) {
        final Level least = level == null || level.isEmpty() ? Level.DEBUG : Level.named(level);
        if (least == null) {
            throw LambdaError.invalidParameter("The level must be DEBUG, INFO, WARN or ERROR.");
        }
        selection = new LogSelection(Objects.toString(text, ""), least);
    }

    int linesToRead() {
        return selection.equals(LogSelection.ALL) ? LINES : NewestLines.MOST_LINES;
    }

    Page apply(final LogPage page) {
        final List<Line> selected =
                selection.select(page.lines()).stream()
                        .map(one -> new Line(one.line(), one.level(), one.shown()))
                        .toList();
        final int first = Math.max(0, selected.size() - LINES);
        return new Page(
                selected.subList(first, selected.size()),
                page.cut() || first > 0,
                page.cursor(),
                page.unanswered(),
                page.gone(),
                page.lines().size());
    }
}
