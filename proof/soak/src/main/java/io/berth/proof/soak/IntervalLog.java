package io.berth.proof.soak;

import io.berth.errors.Errors;
import io.berth.errors.UserError;
import java.io.FileNotFoundException;
import java.nio.file.Path;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;

/**
 * The latencies of each interval as a log of HdrHistogram ({@code .hlog}), which its tools merge
 * and plot. Each interval has the tags of {@link IntervalTally}. Values are nanoseconds, and the
 * maximum column is in milliseconds. One thread.
 */
final class IntervalLog implements AutoCloseable {
    private static final double NS_PER_MS = 1e6;
    private static final double MS_PER_S = 1e3;

    private final HistogramLogWriter writer;

    /** {@code startMs} is the wall-clock time at which the measurement started. */
    IntervalLog(final Path file, final String about, final long startMs) {
        try {
            writer = new HistogramLogWriter(file.toFile());
        } catch (final FileNotFoundException ex) {
            throw new UserError("cannot write " + file + ": " + Errors.reason(ex), ex);
        }
        writer.outputComment("[" + about + "]");
        writer.outputComment("[latencies in nanoseconds from the scheduled start]");
        writer.outputLogFormatVersion();
        writer.outputStartTime(startMs);
        writer.setBaseTime(startMs);
        writer.outputLegend();
    }

    /** Writes one interval. Its times are relative to the start of the measurement. */
    void add(final long fromMs, final long toMs, final IntervalTally tally) {
        for (final Histogram histogram : tally.histograms()) {
            writer.outputIntervalHistogram(
                    fromMs / MS_PER_S, toMs / MS_PER_S, histogram, NS_PER_MS);
        }
    }

    @Override
    public void close() {
        writer.close();
    }
}
