package io.berth.bench.latency;

import java.util.concurrent.TimeUnit;

/**
 * A worker's outgoing events, numbered from 1. As in Berth's workers, they are sent immediately if
 * the last message is 0.5 ms old, and otherwise batched, up to 32 per message. The decision and
 * echo benchmarks share this class, so that both create equally many log entries.
 */
final class CompletionQueue {
    /** The maximum number of events per message. */
    static final int MOST = 32;

    private static final long GATHER_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long RESEND_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int CAPACITY = 2 * OperationDriver.MAX_OUTSTANDING;

    private final long[] items = new long[CAPACITY];
    private long added;
    private long sent;
    private long acknowledged;
    private long lastSendNs;
    private long progressNs;
    private boolean sentBefore;

    /** Appends an event. The capacity is twice the limit on outstanding operations. */
    void add(final long item) {
        added++;
        items[(int) (added & CAPACITY - 1)] = item;
    }

    /** Returns the number of events to send now, which may be 0. */
    int due(final long nowNs) {
        final int waiting = (int) (added - sent);
        if (waiting >= MOST) {
            return MOST;
        }
        return waiting > 0 && (!sentBefore || nowNs - lastSendNs >= GATHER_NS) ? waiting : 0;
    }

    /** Returns the number of the first unsent event. */
    long firstUnsent() {
        return sent + 1;
    }

    /** Returns the event with this number, which must not be acknowledged yet. */
    long item(final long number) {
        return items[(int) (number & CAPACITY - 1)];
    }

    /**
     * Resends events that were unacknowledged for 250 ms, as workers do. The new log entry also
     * makes the node flush responses that it has queued for a slow session.
     */
    void rewindIfUnanswered(final long nowNs) {
        if (sent > acknowledged && nowNs - progressNs >= RESEND_NS) {
            sent = acknowledged;
            sentBefore = false;
        }
    }

    /** Records that {@code count} events were sent in one message. */
    void onSent(final int count, final long nowNs) {
        if (sent == acknowledged) {
            progressNs = nowNs;
        }
        sent += count;
        lastSendNs = nowNs;
        sentBefore = true;
    }

    /** Returns the number of the first unacknowledged event. */
    long firstUnacknowledged() {
        return acknowledged + 1;
    }

    /** Acknowledges all events up to {@code number}. Returns false if there is no such event. */
    boolean acknowledge(final long number, final long nowNs) {
        if (number > added) {
            return false;
        }
        if (number > acknowledged) {
            acknowledged = number;
            sent = Math.max(sent, number);
            progressNs = nowNs;
        }
        return true;
    }

    /** Returns the number of the last sent event. */
    long lastSent() {
        return sent;
    }
}
