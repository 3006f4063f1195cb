package io.berth.front.page;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.berth.front.http.LambdaError;
import io.berth.logs.LogLine;
import io.berth.logs.LogPage;
import io.berth.logs.LogText;
import io.berth.logs.NewestLines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the level of each log message, and selects messages by text and level. A message is a line
 * with the stack trace that follows it.
 */
final class LogFilter {
    private static final int LINES = 500;
    private static final String NAMES = "(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|CRITICAL)";
    private static final Pattern PREFIX = Pattern.compile("\\[?" + NAMES + "\\b");
    private static final Pattern JSON_FIELD =
            Pattern.compile("\"(?:log_)?level\" ?: ?\"(?i)" + NAMES + '"');
    private static final Pattern FAILURE =
            Pattern.compile(
                    "Traceback \\(|Exception in thread |[\\w.$]{0,200}(Error|Exception)(:|$)|.{0,80}Task timed out after ");
    private static final Pattern CONTINUATION = Pattern.compile("\\h|Traceback \\(|Caused by: ");

    /** In ascending order of severity. A message without a level counts as INFO, as in Lambda. */
    enum Level {
        DEBUG,
        INFO,
        WARN,
        ERROR
    }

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
            int searched) {}

    private final String text;
    private final Level least;

    /** Either argument may be null or empty, which selects all messages. */
    LogFilter(final String text, final String level) {
        this.text = Objects.toString(text, "").strip().toLowerCase(Locale.ROOT);
        try {
            least =
                    level == null || level.isEmpty()
                            ? Level.DEBUG
                            : Level.valueOf(level.toUpperCase(Locale.ROOT));
        } catch (final IllegalArgumentException unknown) {
            throw LambdaError.invalidParameter("The level must be DEBUG, INFO, WARN or ERROR.");
        }
    }

    int linesToRead() {
        return text.isEmpty() && least == Level.DEBUG ? LINES : NewestLines.MOST_LINES;
    }

    Page apply(final LogPage page) {
        final List<Line> selected = new ArrayList<>();
        for (final List<Line> message : messagesOf(page.lines())) {
            if (message.get(0).level().compareTo(least) >= 0
                    && message.stream().anyMatch(this::hasText)) {
                selected.addAll(message);
            }
        }
        final int first = Math.max(0, selected.size() - LINES);
        return new Page(
                selected.subList(first, selected.size()),
                page.cut() || first > 0,
                page.cursor(),
                page.unanswered(),
                page.lines().size());
    }

    private boolean hasText(final Line line) {
        return String.join("\n", line.shown()).toLowerCase(Locale.ROOT).contains(text);
    }

    private static List<List<Line>> messagesOf(final List<LogLine> lines) {
        final LogText shortener = new LogText();
        final List<List<Line>> messages = new ArrayList<>();
        // Concurrent calls interleave their lines, so each source has its own open message.
        final Map<List<String>, List<Line>> open = new HashMap<>();
        for (final LogLine line : lines) {
            final List<String> shown = shortener.readable(line);
            final List<String> source = List.of(line.worker(), line.function(), line.requestId());
            List<Line> message = open.get(source);
            Level level = shown.isEmpty() ? Level.INFO : levelOf(shown.get(0));
            if (message != null && continues(message.get(0).level(), level, line.text())) {
                level = message.get(0).level();
            } else {
                message = new ArrayList<>();
                open.put(source, message);
                messages.add(message);
            }
            message.add(new Line(line, level, shown));
        }
        return messages;
    }

    private static boolean continues(final Level before, final Level own, final String text) {
        return CONTINUATION.matcher(text).lookingAt() && (own == Level.INFO || own == before);
    }

    private static Level levelOf(final String text) {
        final boolean isJson = text.startsWith("{");
        final Matcher named = (isJson ? JSON_FIELD : PREFIX).matcher(text);
        if (!(isJson ? named.find() : named.lookingAt())) {
            return FAILURE.matcher(text).lookingAt() ? Level.ERROR : Level.INFO;
        }
        return switch (named.group(1).toUpperCase(Locale.ROOT)) {
            case "TRACE", "DEBUG" -> Level.DEBUG;
            case "INFO" -> Level.INFO;
            case "WARN", "WARNING" -> Level.WARN;
            default -> Level.ERROR;
        };
    }
}
