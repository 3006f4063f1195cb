package io.berth.events.state;

import io.berth.events.StoreLimits;
import io.berth.events.wire.Since;

/**
 * The state that belongs to the whole store.
 *
 * @param leadership the only leadership whose entries count.
 * @param nowMs the store's time, which passes only while it has a leader.
 * @param lastNumber the newest number of an event or revision of a schedule.
 * @param restoredAt the log position of the backup that was last restored, or 0.
 * @param digest covers every write so far.
 * @param level the feature level, which never decreases.
 */
public record Header(
        long leadership,
        long nowMs,
        long lastNumber,
        boolean paused,
        long restoredAt,
        StoreLimits limits,
        long digest,
        @Since(4) int level) {
    static final Header NEW =
            new Header(0, 0, 0, false, 0, StoreLimits.DEFAULT, 0, StoredFormat.FIRST_LEVEL);

    public Header {
        level = Math.max(level, StoredFormat.FIRST_LEVEL);
    }
}
