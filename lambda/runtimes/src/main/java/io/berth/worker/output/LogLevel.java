package io.berth.worker.output;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.Locale;

/** Lambda's log levels, from the most detailed to the least. */
public enum LogLevel {
    TRACE,
    DEBUG,
    INFO,
    WARN,
    ERROR,
    FATAL;

    private static final byte[] KEY = "level".getBytes(ISO_8859_1);

    /** The key with which Lambda's Python client, and so Berth's, logs an uncaught exception. */
    private static final byte[] PYTHON_KEY = "log_level".getBytes(ISO_8859_1);

    /** Returns the level with this name in any case, or INFO, as Lambda does, if there is none. */
    public static LogLevel named(final String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "TRACE" -> TRACE;
            case "DEBUG" -> DEBUG;
            case "WARN", "WARNING" -> WARN;
            case "ERROR" -> ERROR;
            case "FATAL", "CRITICAL" -> FATAL;
            default -> INFO;
        };
    }

    /**
     * Returns the top-level field {@code level}, or else {@code log_level}, of a line of JSON, and
     * INFO for any other line. The line is only skimmed, because a parser would be slow on a flood
     * of malformed lines.
     */
    public static LogLevel ofLine(final byte[] line, final int length) {
        int at = skipSpace(line, 0, length);
        if (at == length || line[at] != '{') {
            return INFO;
        }
        LogLevel fallback = INFO;
        for (int depth = 0; at < length; at++) {
            if (line[at] == '{' || line[at] == '[') {
                depth++;
            } else if (line[at] == '}' || line[at] == ']') {
                depth--;
            } else if (line[at] == '"') {
                final int end = endOfString(line, at, length);
                final int colon = skipSpace(line, Math.min(length, end + 1), length);
                final boolean isKey = depth == 1 && colon < length && line[colon] == ':';
                if (isKey && Arrays.equals(line, at + 1, end, KEY, 0, KEY.length)) {
                    return valueAt(line, skipSpace(line, colon + 1, length), length);
                }
                if (isKey && Arrays.equals(line, at + 1, end, PYTHON_KEY, 0, PYTHON_KEY.length)) {
                    fallback = valueAt(line, skipSpace(line, colon + 1, length), length);
                }
                at = end;
            }
        }
        return fallback;
    }

    private static LogLevel valueAt(final byte[] line, final int at, final int length) {
        return at < length && line[at] == '"'
                ? named(
                        new String(
                                line, at + 1, endOfString(line, at, length) - at - 1, ISO_8859_1))
                : INFO;
    }

    private static int skipSpace(final byte[] line, final int from, final int length) {
        int at = from;
        while (at < length && (line[at] == ' ' || line[at] == '\t')) {
            at++;
        }
        return at;
    }

    private static int endOfString(final byte[] line, final int quote, final int length) {
        int at = quote + 1;
        while (at < length && line[at] != '"') {
            at += line[at] == '\\' ? 2 : 1;
        }
        return Math.min(at, length);
    }

    public boolean isAtLeast(final LogLevel lowest) {
        return compareTo(lowest) >= 0;
    }
}
