package io.berth.proof.soak;

import java.util.Comparator;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;

/** The times at which something has held calls up. It keeps the longest ones. Thread safe. */
final class Pauses {
    private static final int KEPT = 20_000;

    private final PriorityQueue<Span> spans =
            new PriorityQueue<>(Comparator.comparingLong(Span::lengthNs));

    /** Its times are values of {@link System#nanoTime()}. */
    record Span(TailCause cause, long fromNs, long toNs) {
        long lengthNs() {
            return toNs - fromNs;
        }
    }

    synchronized void add(final TailCause cause, final long fromNs, final long toNs) {
        spans.add(new Span(cause, fromNs, toNs));
        if (spans.size() > KEPT) {
            spans.remove();
        }
    }

    /** Returns the end of each pause by its beginning. Pauses that overlap count as one. */
    synchronized NavigableMap<Long, Long> of(final TailCause cause) {
        final NavigableMap<Long, Long> ends = new TreeMap<>();
        for (final Span span :
                spans.stream().sorted(Comparator.comparingLong(Span::fromNs)).toList()) {
            if (span.cause == cause) {
                final boolean continues =
                        !ends.isEmpty() && ends.lastEntry().getValue() >= span.fromNs;
                ends.merge(continues ? ends.lastKey() : span.fromNs, span.toNs, Math::max);
            }
        }
        return ends;
    }
}
