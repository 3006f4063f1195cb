package io.berth.logs.search;

import io.berth.logs.LogLine;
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
 *
 * @param text what a message must contain, in any case; may be empty.
 * @param least the lowest level to select.
 */
public record LogSelection(String text, Level least) {
    /** Selects every message. */
    public static final LogSelection ALL = new LogSelection("", Level.DEBUG);

    /** The maximum length of a text, which keeps a query within a worker's limit. */
    public static final int MOST_TEXT_LENGTH = 1_000;

    private static final String NAMES = "(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|CRITICAL)";
    private static final Pattern PREFIX = Pattern.compile("\\[?" + NAMES + "\\b");
    private static final Pattern JSON_FIELD =
            Pattern.compile("\"(?:log_)?level\" ?: ?\"(?i)" + NAMES + '"');
    private static final Pattern FAILURE =
            Pattern.compile(
                    "Traceback \\(|Exception in thread |[\\w.$]{0,200}(Error|Exception)(:|$)|.{0,80}Task timed out after ");
    private static final Pattern CONTINUATION = Pattern.compile("\\h|Traceback \\(|Caused by: ");

    /** In ascending order of severity. A message without a level counts as INFO, as in Lambda. */
    public enum Level {
        DEBUG,
        INFO,
        WARN,
        ERROR;

        /**
         * Returns the level for a name that runtimes use, in any case, or null if there is none.
         */
        public static Level named(final String name) {
            return switch (name.strip().toUpperCase(Locale.ROOT)) {
                case "TRACE", "DEBUG" -> DEBUG;
                case "INFO" -> INFO;
                case "WARN", "WARNING" -> WARN;
                case "ERROR", "FATAL", "CRITICAL" -> ERROR;
                default -> null;
            };
        }
    }

    /** A line with its message's level, and with its text as {@link LogText#readable} gives it. */
    public record Line(LogLine line, Level level, List<String> shown) {}

    public LogSelection {
        text = text.strip().toLowerCase(Locale.ROOT);
    }

    /** Returns the selection of a query. An unknown level selects all levels. */
    static LogSelection of(final String text, final String level) {
        return new LogSelection(text, Objects.requireNonNullElse(Level.named(level), Level.DEBUG));
    }

    /** Returns the lines of the selected messages. Takes lines in order, the oldest first. */
    public List<Line> select(final List<LogLine> lines) {
        final List<Line> selected = new ArrayList<>();
        for (final List<Line> message : messagesOf(lines)) {
            if (message.get(0).level().compareTo(least) >= 0
                    && message.stream().anyMatch(this::hasText)) {
                selected.addAll(message);
            }
        }
        return selected;
    }

    /** Like {@link #select}, without the details. */
    public List<LogLine> filter(final List<LogLine> lines) {
        return equals(ALL) ? lines : select(lines).stream().map(Line::line).toList();
    }

    /** Returns whether a line may belong to the message of an earlier one. */
    public static boolean mayContinue(final LogLine line) {
        return CONTINUATION.matcher(line.text()).lookingAt();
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
            if (message != null && continues(message.get(0).level(), level, line)) {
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

    private static boolean continues(final Level before, final Level own, final LogLine line) {
        return mayContinue(line) && (own == Level.INFO || own == before);
    }

    private static Level levelOf(final String text) {
        final boolean isJson = text.startsWith("{");
        final Matcher named = (isJson ? JSON_FIELD : PREFIX).matcher(text);
        if (!(isJson ? named.find() : named.lookingAt())) {
            return FAILURE.matcher(text).lookingAt() ? Level.ERROR : Level.INFO;
        }
        return Level.named(named.group(1));
    }
}
