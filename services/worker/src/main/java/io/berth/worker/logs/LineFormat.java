package io.berth.worker.logs;

import io.berth.config.ProcessLog;
import io.berth.logs.LogLine;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;

/**
 * A line in a file is {@code TIME TEXT} or, of a call, {@code TIME INVOCATION REQUEST TEXT} with
 * tabs in between. So no text can pose as that of a call. One thread.
 */
public final class LineFormat {
    /** A longer text goes on in the next line. */
    static final int MAX_TEXT_BYTES = 64 << 10;

    static final byte[] NO_CALL = {' '};

    private static final int TIME_LENGTH = "2026-03-01T09:05:07.042Z".length();

    // Neighbouring lines mostly have the same time.
    private String time = ProcessLog.time(Instant.EPOCH);
    private long timeMs;

    /** Returns whether a line has room for a byte. A long line is cut between two characters. */
    public static boolean fits(final int length, final byte next) {
        return length < MAX_TEXT_BYTES - (Tail.continuesCharacter(next) ? 0 : 3);
    }

    String time(final long nowMs) {
        if (nowMs != timeMs) {
            timeMs = nowMs;
            time = ProcessLog.time(Instant.ofEpochMilli(nowMs));
        }
        return time;
    }

    /** What stands between time and text. Callers choose request ids. */
    static byte[] label(final LoggedCall call) {
        final StringBuilder label = new StringBuilder("\t").append(call.placedId()).append('\t');
        final String id = call.requestId();
        for (int i = 0; i < Math.min(id.length(), LogLine.MOST_ID_LENGTH); i++) {
            label.append(
                    Character.isISOControl(id.charAt(i))
                                    || Character.getType(id.charAt(i)) == Character.FORMAT
                            ? '?'
                            : id.charAt(i));
        }
        return label.append('\t').toString().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * @param line without its line feed.
     * @return null: it does not begin with a time.
     */
    public LogLine parse(final String worker, final String function, final String line) {
        if (line.length() <= TIME_LENGTH) {
            return null;
        }
        if (!line.startsWith(time)) {
            try {
                timeMs = Instant.parse(line.substring(0, TIME_LENGTH)).toEpochMilli();
                time = line.substring(0, TIME_LENGTH);
            } catch (final DateTimeException damaged) {
                return null;
            }
        }
        final int end = Math.max(TIME_LENGTH + 1, line.length() - (line.endsWith("\r") ? 1 : 0));
        final String rest = line.substring(TIME_LENGTH + 1, end);
        final String[] parts = rest.split("\t", 3);
        return line.charAt(TIME_LENGTH) == '\t' && parts.length == 3
                ? new LogLine(
                        timeMs,
                        worker,
                        function,
                        parts[0],
                        parts[1],
                        ControlPictures.decode(parts[2]))
                : new LogLine(timeMs, worker, function, "", "", ControlPictures.decode(rest));
    }
}
