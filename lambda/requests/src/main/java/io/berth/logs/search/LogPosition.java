package io.berth.logs.search;

import java.util.Comparator;

/**
 * A place in the order of all lines of a function. A line keeps its position for as long as it is
 * stored, so a reader can continue from one at any node.
 *
 * @param timeMs epoch time on the worker's clock.
 * @param version the published version, or 0 for {@code $LATEST}.
 * @param index tells apart the lines of one millisecond. The last has 0 and earlier ones are
 *     negative, because a log loses its oldest lines first.
 */
public record LogPosition(long timeMs, String worker, int version, int index)
        implements Comparable<LogPosition> {
    private static final Comparator<LogPosition> ORDER =
            Comparator.comparingLong(LogPosition::timeMs)
                    .thenComparing(LogPosition::worker)
                    .thenComparingInt(LogPosition::version)
                    .thenComparingInt(LogPosition::index);

    /** Returns the position before all lines of a millisecond. */
    public static LogPosition startOf(final long timeMs) {
        return new LogPosition(timeMs, "", 0, 0);
    }

    /** Returns the position directly after this one. */
    public LogPosition next() {
        return new LogPosition(timeMs, worker, version, index + 1);
    }

    public boolean isBefore(final LogPosition other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(final LogPosition other) {
        return ORDER.compare(this, other);
    }
}
