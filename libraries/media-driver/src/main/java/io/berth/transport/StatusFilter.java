package io.berth.transport;

import java.util.concurrent.TimeUnit;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Drops redundant status messages. Aeron sends five a second per idle stream, and each wakes a
 * process. A new position or window is sent three times, in case of losses. Later repeats only
 * prove liveness to a sender that waits 5 s, so two of three are dropped. A link rarely loses
 * anything, so it gets no copies and fewer repeats.
 */
final class StatusFilter {
    static final long LINKED_APART_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final long APART_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int COPIES = 3;

    /** A stream without a status message for this long has ended. */
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(10);

    private final Long2ObjectHashMap<Entry> entries = new Long2ObjectHashMap<>();
    private long tidiedNs;

    private static final class Entry {
        private long position;
        private int window;
        private int copies;
        private long sentNs;
    }

    /**
     * Returns whether a status message without flags may be dropped. The time must be monotonic.
     */
    boolean isNeedless(
            final int sessionId,
            final int streamId,
            final long position,
            final int window,
            final boolean isLinked,
            final long nowNs) {
        final Entry last = entryOf(Hashing.compoundKey(sessionId, streamId), nowNs);
        if (last.position != position || last.window != window) {
            last.position = position;
            last.window = window;
            last.copies = 0;
        }
        if (last.copies < (isLinked ? 1 : COPIES)) {
            last.copies++;
        } else if (nowNs - last.sentNs < (isLinked ? LINKED_APART_NS : APART_NS)) {
            return true;
        }
        last.sentNs = nowNs;
        return false;
    }

    /** A SETUP frame shows that its sender is waiting for a status message. */
    void onSetup(final int sessionId, final int streamId) {
        final Entry last = entries.get(Hashing.compoundKey(sessionId, streamId));
        if (last != null) {
            last.copies = 0;
        }
    }

    int size() {
        return entries.size();
    }

    private Entry entryOf(final long stream, final long nowNs) {
        Entry entry = entries.get(stream);
        if (entry == null) {
            if (Math.abs(nowNs - tidiedNs) >= FORGET_NS) {
                tidiedNs = nowNs;
                entries.values().removeIf(other -> nowNs - other.sentNs >= FORGET_NS);
            }
            entry = new Entry();
            entries.put(stream, entry);
        }
        return entry;
    }
}
