package io.berth.logs.search;

import io.berth.wire.Qualifier;

/**
 * The stored lines of one version of a function on one worker.
 *
 * @param firstMs the epoch time of the oldest line.
 * @param lastMs that of the newest.
 */
public record LogStream(String name, long firstMs, long lastMs) {
    /** Returns a stream's name, such as {@code [$LATEST]worker-0}. */
    public static String nameOf(final int version, final String worker) {
        return '[' + Qualifier.nameOf(version) + ']' + worker;
    }
}
