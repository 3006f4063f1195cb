package io.berth.proof.watch;

import java.util.Arrays;
import java.util.List;

/**
 * The resource samples of one process, from one start until it exits. The early samples include
 * warm-up and say nothing about leaks.
 */
final class ResourceSeries {
    private static final int FIRST_SIZE = 256;
    private static final WatchedResource[] RESOURCES = WatchedResource.values();

    private final long pid;
    private long[] atNs = new long[FIRST_SIZE];
    private long[] rss = new long[FIRST_SIZE];
    private final long[][] values = new long[RESOURCES.length][FIRST_SIZE];
    private int size;

    ResourceSeries(final long pid) {
        this.pid = pid;
    }

    long pid() {
        return pid;
    }

    /**
     * Adds a sample. {@code held} is indexed by {@link WatchedResource}; negative means unknown.
     */
    void add(final long nowNs, final long rssBytes, final long[] held) {
        if (size == atNs.length) {
            atNs = Arrays.copyOf(atNs, 2 * size);
            rss = Arrays.copyOf(rss, 2 * size);
            for (int i = 0; i < values.length; i++) {
                values[i] = Arrays.copyOf(values[i], 2 * size);
            }
        }
        atNs[size] = nowNs;
        rss[size] = rssBytes;
        for (int i = 0; i < values.length; i++) {
            values[i][size] = held[i];
        }
        size++;
    }

    int size() {
        return size;
    }

    long lengthNs() {
        return size == 0 ? 0 : atNs[size - 1] - atNs[0];
    }

    long atNs(final int i) {
        return atNs[i];
    }

    long rss(final int i) {
        return rss[i];
    }

    long value(final WatchedResource resource, final int i) {
        return values[resource.ordinal()][i];
    }

    /** Returns the resource's last known value, or -1 if there is none. */
    long last(final WatchedResource resource) {
        for (int i = size - 1; i >= 0; i--) {
            if (value(resource, i) >= 0) {
                return value(resource, i);
            }
        }
        return ProcFiles.UNKNOWN;
    }

    /** Returns the resource's known values from {@code fromNs} on. */
    Known knownFrom(final WatchedResource resource, final long fromNs) {
        final long[] times = new long[size];
        final double[] known = new double[size];
        int count = 0;
        for (int i = 0; i < size; i++) {
            if (atNs[i] >= fromNs && value(resource, i) >= 0) {
                times[count] = atNs[i];
                known[count++] = value(resource, i);
            }
        }
        return new Known(Arrays.copyOf(times, count), Arrays.copyOf(known, count));
    }

    /** Values with their times. */
    record Known(long[] atNs, double[] values) {
        /** Concatenates several series. */
        static Known of(final List<Known> parts) {
            return new Known(
                    parts.stream().flatMapToLong(part -> Arrays.stream(part.atNs)).toArray(),
                    parts.stream().flatMapToDouble(part -> Arrays.stream(part.values)).toArray());
        }

        long lengthNs() {
            return atNs.length == 0 ? 0 : atNs[atNs.length - 1] - atNs[0];
        }
    }
}
