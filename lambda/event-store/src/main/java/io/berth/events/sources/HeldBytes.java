package io.berth.events.sources;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the records that have been read but not handled. The limits are nested, so that a stuck
 * mapping leaves room for the others of its tenant, and a tenant for other tenants. Thread-safe.
 */
final class HeldBytes {
    private static final long MAX_BYTES = 128 << 20;

    private final HeldBytes whole;
    private final long limit;
    private final AtomicLong bytes = new AtomicLong();

    HeldBytes() {
        this(null, MAX_BYTES);
    }

    private HeldBytes(final HeldBytes whole, final long limit) {
        this.whole = whole;
        this.limit = limit;
    }

    /** Returns a count that adds to this one, and may use half of its limit. */
    HeldBytes part() {
        return new HeldBytes(this, limit / 2);
    }

    void add(final long moreBytes) {
        bytes.addAndGet(moreBytes);
        if (whole != null) {
            whole.add(moreBytes);
        }
    }

    boolean hasRoom() {
        return bytes.get() < limit && (whole == null || whole.hasRoom());
    }
}
