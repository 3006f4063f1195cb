package io.berth.transport;

import java.util.concurrent.TimeUnit;
import org.agrona.collections.Hashing;

/**
 * Drops redundant status messages. Aeron sends five a second per idle stream, and each wakes a
 * process. A new position or window is sent three times, in case of losses. Later repeats only
 * prove liveness to a sender that waits 5 s, so two of three are dropped.
 */
final class StatusFilter {
    private static final long APART_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int COPIES = 3;

    /** Streams that share an entry displace each other, and so are not filtered. */
    private static final int ENTRIES = 256;

    private final Entry[] entries = new Entry[ENTRIES];

    private static final class Entry {
        private long stream;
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
            final long nowNs) {
        final long stream = Hashing.compoundKey(sessionId, streamId);
        final Entry last = entryOf(stream);
        if (last.stream != stream || last.position != position || last.window != window) {
            last.stream = stream;
            last.position = position;
            last.window = window;
            last.copies = 0;
        }
        if (last.copies < COPIES) {
            last.copies++;
        } else if (nowNs - last.sentNs < APART_NS) {
            return true;
        }
        last.sentNs = nowNs;
        return false;
    }

    /** A SETUP frame shows that its sender is waiting for a status message. */
    void onSetup(final int sessionId, final int streamId) {
        entryOf(Hashing.compoundKey(sessionId, streamId)).copies = 0;
    }

    private Entry entryOf(final long stream) {
        final int index = Hashing.hash(stream, ENTRIES - 1);
        if (entries[index] == null) {
            entries[index] = new Entry();
        }
        return entries[index];
    }
}
