package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.worker.sandbox.RunLog;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Brings what a guest prints to its log. No thread waits for it: the event loop looks from time to
 * time, and at the end of each run, which so gets exactly its own output.
 */
final class GuestOutput {
    private static final int PIPE_BYTES = 64 << 10;
    private static final int START_BYTES = 4 << 10;
    private static final long FLOOD_PAUSE_MS = 5;
    private static final long LONGEST_PAUSE_MS = 50;

    private final InputStream pipe;
    private final RunLog log;
    private long pauseMs = LONGEST_PAUSE_MS / 2;

    /** The end of what it printed before its first run, null after that. */
    private byte[] ofStart = {};

    GuestOutput(final InputStream pipe, final RunLog log) {
        this.pipe = pipe;
        this.log = log;
    }

    /** Takes what is there. */
    void drain() {
        try {
            final int count = Math.min(pipe.available(), PIPE_BYTES);
            // Only a pipe that fills holds the function back.
            pauseMs = count > PIPE_BYTES / 4 ? 1 : Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
            if (count > 0) {
                take(pipe.readNBytes(count));
            }
        } catch (final IOException ignored) {
            // The guest is gone, and its end says why.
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

    /** Until it is worth looking again. */
    long pauseMs() {
        return pauseMs;
    }

    /** Once; null from then on. */
    byte[] takeOutputOfStart() {
        final byte[] taken = ofStart;
        ofStart = null;
        return taken;
    }

    /** For the reason of a failed start: the last line that is no part of a stack trace. */
    String lastWords() {
        return new String(ofStart, UTF_8)
                .lines()
                .filter(line -> !line.isEmpty() && !Character.isWhitespace(line.charAt(0)))
                .reduce((before, line) -> line)
                .map(line -> "; it printed: " + line)
                .orElse("");
    }

    /** The last 4 KiB of both, from the start of a character. */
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
