package io.berth.concurrent;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Limits how often something is reported, since any caller can repeat its cause. Thread-safe. */
public final class Throttle {
    private static final int MAX_SUBJECTS = 1_024;

    private final long periodNs;
    private final LongSupplier clock;

    /** When each subject was reported during the last period, oldest first. */
    private final Map<String, Long> reportedNs = new LinkedHashMap<>();

    public Throttle(final long periodNs, final LongSupplier clock) {
        this.periodNs = periodNs;
        this.clock = clock;
    }

    /** Returns true at most once a period for each subject, and for at most 1,024 subjects. */
    public synchronized boolean admits(final String subject) {
        final long nowNs = clock.getAsLong();
        final Iterator<Long> oldest = reportedNs.values().iterator();
        while (oldest.hasNext() && nowNs - oldest.next() >= periodNs) {
            oldest.remove();
        }
        return reportedNs.size() < MAX_SUBJECTS && reportedNs.putIfAbsent(subject, nowNs) == null;
    }
}
