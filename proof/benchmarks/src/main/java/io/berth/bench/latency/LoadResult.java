package io.berth.bench.latency;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * A load generator's measurements for one {@link Load}.
 *
 * @param sent the operations that the transport accepted.
 * @param finishedInTime the operations finished within the duration, which count as throughput.
 * @param unsent the open-loop operations that were due but never sent. Their wait until the end of
 *     the load is recorded as their latency.
 * @param elapsedNs the length of the sending phase.
 * @param latencyNs the latency of every operation; in an open loop, from when it was due.
 * @param latenessNs in an open loop, the generator's own delay from due time to sending.
 */
public record LoadResult(
        long sent,
        long finishedInTime,
        long unsent,
        long elapsedNs,
        Histogram latencyNs,
        Histogram latenessNs) {
    private static final String TAG = "done";
    private static final int FIELDS = 7;
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final long LONGEST_NS = 3_600_000_000_000L;

    /** Returns a histogram of nanoseconds up to one hour, with three significant digits. */
    public static Histogram newHistogram() {
        return new Histogram(1, LONGEST_NS, SIGNIFICANT_DIGITS);
    }

    public double throughputPerS() {
        return finishedInTime * 1e9 / elapsedNs;
    }

    /** Formats this result as a line for {@link #parse}. */
    public String format() {
        return String.join(
                " ",
                TAG,
                Long.toString(sent),
                Long.toString(finishedInTime),
                Long.toString(unsent),
                Long.toString(elapsedNs),
                encode(latencyNs),
                encode(latenessNs));
    }

    /** Parses the output of {@link #format}; throws for anything else. */
    public static LoadResult parse(final String line) {
        final String[] fields = line.split(" ");
        if (fields.length != FIELDS || !fields[0].equals(TAG)) {
            throw new IllegalArgumentException("not a result: " + line);
        }
        try {
            return new LoadResult(
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]),
                    decode(fields[5]),
                    decode(fields[6]));
        } catch (final RuntimeException ex) {
            throw new IllegalArgumentException("not a result: " + line, ex);
        }
    }

    /** Returns the histogram compressed and in base64. */
    static String encode(final Histogram histogram) {
        final ByteBuffer buffer = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        final int length = histogram.encodeIntoCompressedByteBuffer(buffer);
        return Base64.getEncoder().encodeToString(java.util.Arrays.copyOf(buffer.array(), length));
    }

    /** Parses the output of {@link #encode}; throws for anything else. */
    static Histogram decode(final String text) {
        try {
            return Histogram.decodeFromCompressedByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(text)), 0);
        } catch (final DataFormatException ex) {
            throw new IllegalArgumentException("not a histogram: " + text, ex);
        }
    }
}
