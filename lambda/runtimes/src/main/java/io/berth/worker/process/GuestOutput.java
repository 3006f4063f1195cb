package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.isolation.Guest;
import io.berth.manifest.LogSettings;
import io.berth.worker.extension.Telemetry;
import io.berth.worker.output.LineFilter;
import io.berth.worker.output.LogLevel;
import io.berth.worker.sandbox.RunLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Copies a sandbox's output to the function's log and to telemetry. No thread blocks on a pipe: the
 * event loop polls periodically and after each run, so that output is attributed to the right run.
 */
final class GuestOutput {
    private static final byte[] NOTHING = {};
    private static final int PIPE_BYTES = 64 << 10;

    /**
     * This many reads take all that a pipe held, even if the function has enlarged it to Linux's
     * limit.
     */
    private static final int MAX_READS = 20;

    private static final int START_BYTES = 4 << 10;
    private static final long FLOOD_PAUSE_MS = 5;
    private static final long LONGEST_PAUSE_MS = 50;

    /** Lines that explain no failure: stack frames, closing brackets and Node's version. */
    private static final Pattern NOISE = Pattern.compile("\\s.*|\\p{Punct}*|Node\\.js v[\\d.]+");

    private final RunLog log;
    private final LogLevel lowest;
    private final Source runtime;
    private final Source extensions;
    private Telemetry telemetry;
    private long pauseMs = LONGEST_PAUSE_MS / 2;

    /** The tail of the logged output during initialisation; null once it has been taken. */
    private ByteArrayOutputStream ofStart = new ByteArrayOutputStream();

    /** One pipe. Its output is split into lines only if something needs them. */
    private final class Source {
        private final InputStream pipe;
        private final String type;
        private final CallMarks marks = new CallMarks(this::take);
        private LineFilter lines;

        /** The unfiltered tail during initialisation. */
        private byte[] last = NOTHING;

        Source(final InputStream pipe, final String type) {
            this.pipe = pipe;
            this.type = type;
        }

        void splitLines() {
            if (lines == null) {
                lines = new LineFilter(lowest, this::takeLine);
            }
        }

        /** Returns whether the pipe may hold more. */
        boolean drain() {
            try {
                final int count = marks.isAtMark() ? 0 : Math.min(pipe.available(), PIPE_BYTES);
                if (count > 0) {
                    marks.add(pipe.readNBytes(count), count == PIPE_BYTES);
                }
                return count == PIPE_BYTES;
            } catch (final IOException ignored) {
                // The process has exited, and its exit is reported separately.
                return false;
            }
        }

        private void take(final byte[] bytes) {
            // Poll faster only if the pipe is filling up, since a full pipe blocks the function.
            if (bytes.length > PIPE_BYTES / 4) {
                pauseMs = lines == null ? 1 : FLOOD_PAUSE_MS;
            }
            if (ofStart != null) {
                last = tailOf(last, bytes);
            }
            if (lines == null) {
                write(bytes, bytes.length);
            } else {
                lines.write(bytes);
            }
        }

        private void takeLine(final byte[] line, final int length) {
            write(line, length);
            if (telemetry != null) {
                telemetry.publishLine(type, line, length - 1);
            }
        }
    }

    GuestOutput(final Guest guest, final RunLog log, final LogSettings logging) {
        this.log = log;
        lowest = logging.isJson() ? LogLevel.named(logging.applicationLevel()) : LogLevel.TRACE;
        runtime = new Source(guest.output(), "function");
        extensions =
                guest.extensions() == null
                        ? null
                        : new Source(guest.extensions().output(), "extension");
        if (lowest != LogLevel.TRACE) {
            runtime.splitLines();
        }
        if (extensions != null) {
            extensions.splitLines();
        }
    }

    /** Sends all further lines to subscribers too. */
    void sendTo(final Telemetry subscribers) {
        telemetry = subscribers;
        runtime.splitLines();
    }

    /** Reads the available output without blocking. */
    void drain() {
        pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
        if (extensions != null) {
            extensions.drain();
        }
        runtime.drain();
    }

    /** Reads the available output, and ends the runtime's last line. */
    void drainRuntime() {
        drain();
        if (runtime.lines != null) {
            runtime.lines.flush();
        }
    }

    CallMarks marks() {
        return runtime.marks;
    }

    /**
     * Reads what the runtime has printed so far, and returns whether it has marked a waiting call.
     */
    boolean findsMark() {
        int reads = 1;
        while (runtime.drain() && reads < MAX_READS) {
            reads++;
        }
        return runtime.marks.isAtMark();
    }

    /** Reads the output of a sandbox that has ended. */
    void drainAll() {
        drainRuntime();
        if (extensions != null) {
            extensions.drain();
            extensions.lines.flush();
        }
    }

    private void write(final byte[] bytes, final int count) {
        if (!log.write(bytes, count)) {
            pauseMs = Math.max(pauseMs, FLOOD_PAUSE_MS);
        } else if (ofStart != null) {
            ofStart.write(bytes, 0, count);
            if (ofStart.size() > 2 * START_BYTES) {
                final byte[] kept = tailOf(ofStart.toByteArray(), NOTHING);
                ofStart.reset();
                ofStart.writeBytes(kept);
            }
        }
    }

    /** Returns the delay until the next poll. */
    long pauseMs() {
        return pauseMs;
    }

    /** Returns the initialisation output; may be called only once. */
    byte[] takeOutputOfStart() {
        final byte[] taken = tailOf(ofStart.toByteArray(), NOTHING);
        ofStart = null;
        return taken;
    }

    /**
     * Returns the last meaningful line of the initialisation, to explain a failed start.
     *
     * @param isOfExtension whether an extension failed, rather than the runtime.
     */
    String lastWords(final boolean isOfExtension) {
        return new String((isOfExtension && extensions != null ? extensions : runtime).last, UTF_8)
                .lines()
                .filter(NOISE.asMatchPredicate().negate())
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
