package io.berth.node.disk;

import io.berth.node.disk.TermList.Entry;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.Path;

/** Syncs the log and the snapshots of a node, and then moves its {@link SyncMark}. */
public final class LogSync {
    private final Path nodeDir;
    private SyncMark mark;
    private Recording log;
    private long listLength = -1;
    private SyncFailedException failedSync;

    LogSync(final Path nodeDir, final long position) {
        this.nodeDir = nodeDir;
        mark = new SyncMark(position, 0, 0, VoteFile.NONE);
    }

    /** Continues from the mark that {@link Recovery} has left. */
    public static LogSync open(final Path nodeDir) throws IOException {
        final LogSync sync = new LogSync(nodeDir, 0);
        final SyncMark stored = SyncMark.read(nodeDir);
        if (stored != null) {
            sync.mark = stored;
        }
        return sync;
    }

    /** Returns the position up to which the log is synced. */
    public synchronized long position() {
        return mark.position();
    }

    /** Returns whether a term or snapshot has been added since the last sync mark. */
    public synchronized boolean hasNewEntries() {
        return TermList.file(nodeDir).toFile().length() != listLength;
    }

    /**
     * Syncs up to a position that is committed and recorded on this node.
     *
     * @throws SyncFailedException if this or an earlier fsync failed, since a retry would falsely
     *     report success. Any other failure is safe to retry.
     */
    public synchronized void sync(final long committed) throws IOException {
        if (failedSync != null) {
            throw failedSync;
        }
        try {
            syncTo(Math.max(committed, mark.position()));
        } catch (final IOException failure) {
            listLength = -1; // the mark does not cover the new entries yet
            failedSync = failure instanceof SyncFailedException lost ? lost : null;
            throw failure;
        }
    }

    private void syncTo(final long position) throws IOException {
        SyncMark next = new SyncMark(position, mark.entries(), mark.entriesChecksum(), mark.vote());
        if (hasNewEntries()) {
            next = syncEntries(position);
        }
        if (log != null) {
            log.sync(mark.position(), position);
            if (log.segmentBase(position)
                    != log.segmentBase(Math.max(log.start(), mark.position()))) {
                DurableFiles.sync(log.directory());
            }
            next.write(nodeDir);
            mark = next;
        }
    }

    private SyncMark syncEntries(final long position) throws IOException {
        final long length = TermList.file(nodeDir).toFile().length();
        final TermList terms = TermList.read(nodeDir);
        // Verify first, or the new checksum would hide existing damage.
        terms.verify(mark);
        if (terms.lastTerm() == null) {
            return mark;
        }
        final ArchiveCatalog catalog = ArchiveCatalog.read(nodeDir.resolve("archive"));
        log = catalog.require(terms.lastTerm().recordingId());
        int count = mark.entries();
        for (final Entry entry : terms.entries().subList(count, terms.entries().size())) {
            final Recording part = entry.isSnapshot() ? catalog.get(entry.recordingId()) : null;
            if (entry.needs() > position || part != null && !part.isStopped()) {
                break;
            }
            if (part != null) {
                part.sync(part.start(), part.stop());
            }
            count++;
        }
        DurableFiles.sync(log.directory().resolve(ArchiveCatalog.FILE));
        DurableFiles.sync(log.directory());
        DurableFiles.syncTree(nodeDir.resolve("cluster"));
        DurableFiles.sync(nodeDir);
        listLength = count == terms.entries().size() ? length : -1;
        return new SyncMark(position, count, terms.checksum(count), VoteFile.read(nodeDir));
    }

    /**
     * Moves the sync mark back after a new leader has truncated this node's log, which happens if
     * the other nodes lost their log tails in a power loss.
     *
     * @throws DamageException if a snapshot includes truncated entries.
     */
    public synchronized void truncatedTo(final long position) throws IOException {
        final TermList terms = TermList.read(nodeDir);
        if (terms.snapshots().keySet().stream().anyMatch(snapshot -> snapshot > position)) {
            throw terms.damage(
                    "it lists a snapshot beyond position "
                            + position
                            + ", where the log of the leader ends");
        }
        if (position < mark.position()) {
            mark = new SyncMark(position, mark.entries(), mark.entriesChecksum(), mark.vote());
            mark.write(nodeDir);
        }
    }
}
