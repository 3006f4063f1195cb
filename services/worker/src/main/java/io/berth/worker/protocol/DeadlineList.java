package io.berth.worker.protocol;

import java.util.ArrayList;

/**
 * An unsorted list of deadlines that is scanned only when a lower bound on the earliest has passed.
 * Scans are rare, because deadlines are long compared with the poll interval.
 */
final class DeadlineList {
    private final ArrayList<Timed> entries = new ArrayList<>();
    private long nextNs;

    void set(final Timed timed, final long deadlineNs) {
        timed.deadlineNs = deadlineNs;
        if (timed.listIndex == Timed.NOT_LISTED) {
            timed.listIndex = entries.size();
            entries.add(timed);
        }
        if (entries.size() == 1 || deadlineNs - nextNs < 0) {
            nextNs = deadlineNs;
        }
    }

    void clear(final Timed timed) {
        final int index = timed.listIndex;
        if (index == Timed.NOT_LISTED) {
            return;
        }
        final Timed last = entries.remove(entries.size() - 1);
        if (last != timed) {
            entries.set(index, last);
            last.listIndex = index;
        }
        timed.listIndex = Timed.NOT_LISTED;
    }

    /**
     * @return a lower bound on the time until the next deadline, at most {@code mostNs}.
     */
    long untilDueNs(final long nowNs, final long mostNs) {
        return entries.isEmpty() ? mostNs : Math.max(0, Math.min(mostNs, nextNs - nowNs));
    }

    /**
     * @return an expired entry, now removed from the list, or null if there is none.
     */
    Timed takeDue(final long nowNs) {
        if (entries.isEmpty() || nowNs - nextNs < 0) {
            return null;
        }
        long earliestNs = entries.get(0).deadlineNs;
        for (int i = 0, size = entries.size(); i < size; i++) {
            final Timed timed = entries.get(i);
            if (nowNs - timed.deadlineNs >= 0) {
                clear(timed);
                return timed;
            }
            if (timed.deadlineNs - earliestNs < 0) {
                earliestNs = timed.deadlineNs;
            }
        }
        nextNs = earliestNs;
        return null;
    }
}
