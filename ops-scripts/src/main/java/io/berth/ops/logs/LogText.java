package io.berth.ops.logs;

import java.util.regex.Pattern;

/**
 * Shortens log lines for display. It removes the time and request ID that the Node.js and Python
 * runtimes put before a message, and the stack frames of Berth's bootstrap. Pass lines in order.
 */
public final class LogText {
    private static final Pattern TIME_AND_ID =
            Pattern.compile("^(\\[[A-Z]+]\\t)?\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z\\t[^\\t]*\\t");
    private static final Pattern BOOTSTRAP_FRAME =
            Pattern.compile(
                    "\\s+at (?!.*/var/task/)(.*/(var/runtime|bootstrap-node[^/]*)/\\w+\\.cjs:\\d+:\\d+\\)?|io\\.berth\\.worker\\.(process|runtime)\\..*)");
    private static final Pattern RUNTIME_FRAME =
            Pattern.compile("\\s+at (.*[ (])?(node:\\S+|<anonymous>\\)|java\\.base/.*)");

    /** Whether the previous line was hidden. Only then are runtime frames hidden too. */
    private boolean isBelowBootstrap;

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
