package io.berth.events.state;

import java.util.List;

/**
 * An entry of the event store's Raft log.
 *
 * @param format 1 at feature level 3, and one more at each later level. An entry of a higher format
 *     raises the level of the store, and stops a member that lacks it.
 * @param leadership a random number that the leader chose when it took over.
 * @param nowMs the store's time, which the leader advances by its monotonic clock.
 * @param wallMs the leader's wall clock, by which no event ages.
 */
public record LogEntry(
        int format, long leadership, long nowMs, long wallMs, List<Command> commands) {
    /** The format of the newest feature level. */
    public static final int FORMAT = formatOf(StoredFormat.NEWEST_LEVEL);

    /** Returns the format of the entries at a feature level. */
    public static int formatOf(final int level) {
        return level - StoredFormat.FIRST_LEVEL + 1;
    }

    /** Decodes an entry, or throws {@link IllegalArgumentException}. */
    public static LogEntry read(final byte[] bytes) {
        return StoredFormat.read(bytes, LogEntry.class);
    }

    /** Encodes the entry in its format. */
    public byte[] toBytes() {
        return StoredFormat.write(this, level());
    }

    int level() {
        return format + StoredFormat.FIRST_LEVEL - 1;
    }
}
