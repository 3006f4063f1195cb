package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.worker.sandbox.RunLog;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Copies a sandbox process's output to the function's log. No thread blocks on the pipe: the event
 * loop polls it periodically and after each run, so that output is attributed to the right run.
 */
final class GuestOutput {
    private static final int PIPE_BYTES = 64 << 10;
    private static final int START_BYTES = 4 << 10;
    private static final long FLOOD_PAUSE_MS = 5;
    private static final long LONGEST_PAUSE_MS = 50;

    private final InputStream pipe;
    private final RunLog log;
    private long pauseMs = LONGEST_PAUSE_MS / 2;

    /** The tail of the output during initialisation; null once the first run has taken it. */
    private byte[] ofStart = {};

    GuestOutput(final InputStream pipe, final RunLog log) {
        this.pipe = pipe;
        this.log = log;
    }

    /** Reads the available output without blocking. */
    void drain() {
        try {
            final int count = Math.min(pipe.available(), PIPE_BYTES);
            // Poll faster only if the pipe is filling up, since a full pipe blocks the function.
            pauseMs = count > PIPE_BYTES / 4 ? 1 : Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
            if (count > 0) {
                take(pipe.readNBytes(count));
            }
        } catch (final IOException ignored) {
            // The process has exited, and its exit is reported separately.
        }
    }

    private void take(final byte[] bytes) {
        if (!log.write(bytes, bytes.length)) {
            pauseMs = Math.max(pauseMs, FLOOD_PAUSE_MS);
        }
        if (ofStart != null) {
            ofStart = tailOf(ofStart, bytes);
        }
    }

    /** Returns the delay until the next poll. */
    long pauseMs() {
        return pauseMs;
    }

    /** Returns the initialisation output on the first call, and null afterwards. */
    byte[] takeOutputOfStart() {
        final byte[] taken = ofStart;
        ofStart = null;
        return taken;
    }

    /** Returns the last output line outside a stack trace, to explain a failed start. */
    String lastWords() {
        return new String(ofStart, UTF_8)
                .lines()
                .filter(line -> !line.isEmpty() && !Character.isWhitespace(line.charAt(0)))
                .reduce((before, line) -> line)
                .map(line -> "; it printed: " + line)
                .orElse("");
    }

    /** Returns the last 4 KiB of the two arrays joined, cut at a UTF-8 character boundary. */
    static byte[] tailOf(final byte[] first, final byte[] second) {
        final byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        int from = Math.max(0, both.length - START_BYTES);
        while (from < both.length && (both[from] & 0xC0) == 0x80) {
            from++;
        }
        return Arrays.copyOfRange(both, from, both.length);
    }
}
