package io.berth.node.disk;

import io.berth.code.FileTrees;
import io.berth.node.disk.RecordingScanner.Mismatch;
import io.berth.node.disk.RecordingScanner.Scan;
import io.berth.node.disk.TermList.Entry;
import io.berth.node.migration.ChecksumMigration;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks the data of a stopped node, and makes it consistent again after a power loss. It cuts off
 * only what the {@link SyncMark} does not cover, and runs the {@link ChecksumMigration}. Nothing is
 * changed before all checks have passed, and an interrupted recovery can run again.
 */
public final class Recovery {

    private static final int SNAPSHOT_PARTS = 2;

    /** The owner of the data, which determines how much damage is tolerated. */
    private enum Holder {
        /** A node with peers, from which it can fetch anything that is damaged. */
        MEMBER,
        ONLY_NODE,
        BACKUP
    }

    private final Path nodeDir;
    private final Path archiveDir;
    private final Holder holder;
    private final RecordingScanner scanner;
    private final List<String> notes = new ArrayList<>();
    private final List<Entry> dropped = new ArrayList<>();

    private final Map<Recording, Long> ends = new HashMap<>();
    private final ChecksumMigration checksums;

    private SyncMark mark;
    private TermList terms;
    private ArchiveCatalog catalog;
    private Recording log;
    private boolean isVoteLost;

    private Recovery(final Path nodeDir, final Holder holder, final RecordingScanner scanner) {
        this.scanner = scanner;
        this.nodeDir = nodeDir;
        this.holder = holder;
        archiveDir = nodeDir.resolve("archive");
        checksums = new ChecksumMigration(archiveDir);
    }

    /**
     * Recovers a node's data before its start.
     *
     * @param isOnlyNode whether no other node has a copy.
     * @param log receives one line for each piece of data that is discarded.
     * @return whether the node had crashed, so that it may have lost the end of its log.
     * @throws DamageException if synced data is damaged, in which case nothing was changed.
     */
    public static boolean run(
            final Path nodeDir, final boolean isOnlyNode, final Consumer<String> log)
            throws IOException {
        return run(nodeDir, isOnlyNode, log, new RecordingScanner());
    }

    static boolean run(
            final Path nodeDir,
            final boolean isOnlyNode,
            final Consumer<String> log,
            final RecordingScanner scanner)
            throws IOException {
        final Recovery recovery =
                new Recovery(nodeDir, isOnlyNode ? Holder.ONLY_NODE : Holder.MEMBER, scanner);
        if (recovery.hasArchive()) {
            recovery.inspect();
            // Preserve modification times, which show how long the node was down.
            final Map<Path, FileTime> written = new HashMap<>();
            for (final Path file : recovery.segments()) {
                written.put(file, Files.getLastModifiedTime(file));
            }
            try {
                recovery.apply();
            } finally {
                written.forEach((file, time) -> file.toFile().setLastModified(time.toMillis()));
            }
            recovery.notes.forEach(log);
        }
        return recovery.log != null && recovery.ends.get(recovery.log) != recovery.log.stop();
    }

    /** Throws unless a node could start from this copy of its data. Changes nothing. */
    public static void verify(final Path directory) throws IOException {
        new Recovery(directory, Holder.BACKUP, new RecordingScanner()).inspect();
    }

    /** Returns the position at which a node would continue the log of a backup. */
    public static long logEnd(final Path backup) throws IOException {
        final Recovery recovery = new Recovery(backup, Holder.BACKUP, new RecordingScanner());
        recovery.inspect();
        return recovery.ends.getOrDefault(recovery.log, 0L);
    }

    /** Returns whether there is an archive. Deletes what an interrupted first start left behind. */
    private boolean hasArchive() throws IOException {
        if (Files.exists(SyncMark.file(nodeDir)) || !segments().isEmpty()) {
            return true;
        }
        if (TermList.read(nodeDir).lastTerm() == null) {
            Files.deleteIfExists(archiveDir.resolve(ArchiveCatalog.FILE));
            Files.deleteIfExists(VoteFile.file(nodeDir));
        }
        return Files.exists(archiveDir.resolve(ArchiveCatalog.FILE));
    }

    private List<Path> segments() throws IOException {
        return FileTrees.list(archiveDir).stream()
                .filter(file -> file.toString().endsWith(".rec"))
                .toList();
    }

    private void inspect() throws IOException {
        try {
            mark = SyncMark.read(nodeDir);
        } catch (final DamageException damage) {
            tolerate(damage);
        }
        terms = TermList.read(nodeDir);
        if (mark != null) {
            terms.verify(mark);
        }
        catalog = ArchiveCatalog.read(archiveDir);
        final Entry lastTerm = terms.lastTerm();
        inspectVote(lastTerm == null ? 0 : lastTerm.termId());
        if (lastTerm != null) {
            log = catalog.require(lastTerm.recordingId());
            inspectLog(inspectSnapshots());
        }
        for (final Recording other : catalog.recordings()) {
            if (!other.isStopped() && !ends.containsKey(other)) {
                ends.put(other, scan(other, other.start(), Long.MAX_VALUE).messageEnd());
            }
        }
        if (mark != null && checksums.isCatalogChecked()) {
            try {
                catalog.verifyChecksums(terms.recordings(mark));
            } catch (final DamageException damage) {
                tolerate(damage);
            }
        }
    }

    /** Logs the damage and continues in a single-node cluster, and otherwise throws it. */
    private void tolerate(final DamageException damage) throws DamageException {
        if (holder != Holder.ONLY_NODE) {
            throw damage;
        }
        notes.add("warning: " + damage.getMessage() + "; the node starts without it");
    }

    private void inspectVote(final long lastTerm) throws IOException {
        final long syncedVote = mark == null ? VoteFile.NONE : mark.vote();
        try {
            // A restore starts a new history, in which earlier votes do not count.
            if (holder != Holder.BACKUP) {
                VoteFile.verify(nodeDir, syncedVote, lastTerm);
            }
        } catch (final DamageException damage) {
            if (syncedVote != VoteFile.NONE) {
                tolerate(damage);
            }
            isVoteLost = true;
        }
    }

    /** Returns the positions of the intact snapshots, newest first. */
    private List<Long> inspectSnapshots() throws IOException {
        final List<Long> whole = new ArrayList<>();
        for (final Map.Entry<Long, List<Entry>> snapshot : terms.snapshots().entrySet()) {
            final List<Entry> parts = snapshot.getValue();
            final boolean isPurged =
                    parts.stream().anyMatch(part -> catalog.get(part.recordingId()) == null);
            if (isPurged && !whole.isEmpty()) {
                continue;
            }
            try {
                if (parts.size() >= SNAPSHOT_PARTS) {
                    for (final Entry part : parts) {
                        inspectSnapshot(catalog.require(part.recordingId()));
                    }
                    whole.add(snapshot.getKey());
                    continue;
                }
            } catch (final DamageException damage) {
                if (mark != null && newest(whole, mark.position()) > 0) {
                    continue; // a newer snapshot is intact, so the scrub can report this one later
                }
                final boolean wasSynced =
                        mark == null
                                ? holder == Holder.BACKUP
                                : parts.stream().allMatch(part -> part.index() < mark.entries());
                if (wasSynced) {
                    tolerate(damage);
                } else {
                    notes.add(
                            "the snapshot at position "
                                    + snapshot.getKey()
                                    + " did not reach the disk and is dropped");
                }
            }
            dropped.addAll(parts);
        }
        return whole;
    }

    private void inspectSnapshot(final Recording part) throws IOException {
        final Scan scan = scan(part, part.start(), Math.max(part.start(), part.stop()));
        // A crash can leave the snapshot without a stop position.
        if (!part.isStopped() || scan.position() < part.stop()) {

            throw RecordingScanner.damage(part, scan);
        }
    }

    private void inspectLog(final List<Long> snapshots) throws IOException {
        final long synced = mark == null ? log.stop() : mark.position();
        final long limit = log.isStopped() ? log.stop() : Long.MAX_VALUE;
        final long from =
                Math.max(
                        log.start(),
                        newest(snapshots, mark == null ? limit : Math.min(synced, limit)));
        // Older log is scanned only to add missing checksums. The scrub reports its damage.
        if (holder != Holder.BACKUP && (mark == null || checksums.isUnfinished())) {
            scan(log, log.start(), from);
        }
        final Scan scan = scan(log, from, limit);
        if (scan.position() < synced) {
            throw RecordingScanner.damage(log, scan);
        }
        final long end = scan.messageEnd();
        ends.put(log, end);
        if (end < scan.position()
                || end < log.stop()
                || RecordingScanner.WRONG_CHECKSUM.equals(scan.problem())) {
            notes.add(
                    "the end of the log did not reach the disk, so the log is cut at position "
                            + end);
        }
        if (newest(snapshots, end) < log.start()) {
            throw terms.damage(
                    "it lists no intact snapshot from which the log at position "
                            + log.start()
                            + " continues");
        }
    }

    private static long newest(final List<Long> snapshots, final long upTo) {
        return snapshots.stream().filter(position -> position <= upTo).findFirst().orElse(0L);
    }

    /** Scans up to the first damaged frame, and notes the ranges that lack checksums. */
    private Scan scan(final Recording recording, final long from, final long to)
            throws IOException {
        final Scan strict = scanner.scan(recording, from, to, Mismatch.STOP);
        final boolean isSynced =
                mark != null
                        && recording == log
                        && strict.position() < mark.position()
                        && !checksums.isUnfinished();
        if (!RecordingScanner.WRONG_CHECKSUM.equals(strict.problem()) || isSynced) {
            return strict;
        }
        final Scan lenient = scanner.scan(recording, strict.messageEnd(), to, Mismatch.ACCEPT);
        if (!lenient.lacksChecksums() && !checksums.isUnfinished()) {
            return strict;
        }
        checksums.add(
                () ->
                        scanner.scan(
                                recording,
                                strict.messageEnd(),
                                lenient.messageEnd(),
                                Mismatch.ADD_CHECKSUM));
        return lenient;
    }

    /** Rewrites unsynced data, which after a failed fsync may exist only in the page cache. */
    private void rewriteUnsynced() throws IOException {
        final boolean isAll = checksums.isUnfinished();
        if (log == null || mark == null && !isAll) {
            return;
        }
        log.rewrite(isAll ? 0 : mark.position(), ends.get(log));
        final List<Entry> entries = terms.entries();
        for (final Entry entry : entries.subList(isAll ? 0 : mark.entries(), entries.size())) {
            final Recording part = entry.isSnapshot() ? catalog.get(entry.recordingId()) : null;
            if (part != null && !dropped.contains(entry)) {
                part.rewrite(part.start(), part.stop());
            }
        }
        for (final Path file : List.of(TermList.file(nodeDir), VoteFile.file(nodeDir))) {
            if (Files.exists(file)) {
                DurableFiles.rewrite(file, 0, Long.MAX_VALUE);
            }
        }
    }

    private void apply() throws IOException {
        rewriteUnsynced();
        checksums.begin();
        if (isVoteLost) {
            DurableFiles.delete(VoteFile.file(nodeDir));
        }
        final long logEnd = log == null ? 0 : ends.get(log);
        final byte[] kept = terms.without(dropped, logEnd);
        if (!terms.has(kept) || mark != null && mark.position() > logEnd) {
            new SyncMark(mark == null ? 0 : Math.min(mark.position(), logEnd), 0, 0, VoteFile.NONE)
                    .write(nodeDir);
            DurableFiles.write(TermList.file(nodeDir), kept);
        }
        for (final Map.Entry<Recording, Long> end : ends.entrySet()) {
            end.getKey().cutAt(end.getValue());
            catalog.stop(end.getKey().id(), end.getValue());
        }
        checksums.run();
        catalog.save();
        DurableFiles.syncTree(archiveDir);
        if (log != null) {
            // Leave the log's tail unmarked: it may be uncommitted, and a leader may truncate it.
            final TermList now = TermList.read(nodeDir);
            final long newestSnapshot = now.snapshots().keySet().stream().findFirst().orElse(0L);
            new LogSync(nodeDir, 0)
                    .sync(
                            Math.min(
                                    logEnd,
                                    Math.max(newestSnapshot, mark == null ? 0 : mark.position())));
        }
        checksums.finish();
    }
}
