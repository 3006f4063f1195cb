package io.berth.cluster;

/**
 * A log entry that the state machine could not apply, which stopped this node.
 *
 * @param position the entry's end position in the log, in bytes.
 * @param digestBefore the rolling digest before the entry, equal on every node (rule 37).
 * @param entry a description of the entry and its sender.
 * @param failure a one-line description of the error.
 */
public record FailedEntry(long position, long digestBefore, String entry, String failure) {
    /** Returns the value of berth.skip.entry that skips this entry. */
    public EntrySkip skip() {
        return EntrySkip.at(position, digestBefore);
    }
}
