package io.berth.logs.search;

import io.berth.logs.LogLine;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Shortens log lines for display. It removes the time and request ID that the Node.js and Python
 * runtimes put before a message, and the stack frames of Berth's bootstrap. Pass lines in order.
 */
public final class LogText {
    private static final Pattern COLOUR = Pattern.compile("\\e\\[[0-9;]*m");
    private static final Pattern TIME_AND_ID =
            Pattern.compile("^(\\[[A-Z]+]\\t)?\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z\\t[^\\t]*\\t");
    private static final Pattern BOOTSTRAP_FRAME =
            Pattern.compile(
                    "\\s+at (?!.*/var/task/)(.*/(var/runtime|bootstrap-node[^/]*)/\\w+\\.cjs:\\d+:\\d+\\)?|io\\.berth\\.worker\\.(process|runtime)\\..*)");
    private static final Pattern RUNTIME_FRAME =
            Pattern.compile("\\s+at (.*[ (])?(node:\\S+|<anonymous>\\)|java\\.base/.*)");

    /** Whether the previous line was hidden. Only then are runtime frames hidden too. */
    private boolean isBelowBootstrap;

    /** Removes the escape sequences that colour text in a terminal. */
    public static String withoutColours(final String text) {
        return COLOUR.matcher(text).replaceAll("");
    }

    /** Returns the lines to show for a logged line: none if it is hidden, several for an error. */
    public List<String> readable(final LogLine line) {
        final String plain = withoutColours(line.text());
        final String idPrefix = line.requestId() + '\t';
        final boolean repeatsId = !line.requestId().isEmpty() && plain.startsWith(idPrefix);
        final List<String> shown = new ArrayList<>();
        for (final String part :
                NodeErrors.unfold(repeatsId ? plain.substring(idPrefix.length()) : plain)) {
            final String text = shorten(part);
            if (text != null) {
                shown.add(text);
            }
        }
        return shown;
    }

    /** Returns the text to show, or null if the line is hidden. */
    public String shorten(final String line) {
        isBelowBootstrap =
                BOOTSTRAP_FRAME.matcher(line).matches()
                        || isBelowBootstrap && RUNTIME_FRAME.matcher(line).matches();
        return isBelowBootstrap
                ? null
                : TIME_AND_ID
                        .matcher(line)
                        .replaceFirst("$1")
                        .replaceFirst("^(\\[?[A-Z]+]?)\\t", "$1 ");
    }
}
