package io.berth.node.storage;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.cluster.RecordingLog;
import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.storage.DurableFiles;
import io.berth.transport.DriverSetup;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Lists and purges a running node's log and snapshots through its archive. Works from any process
 * of the same user on the host. Single-threaded.
 */
public final class NodeLog implements AutoCloseable {
    /** The number of newest snapshots that a purge always keeps. */
    public static final int KEPT_SNAPSHOTS = 2;

    private static final int SERVICE_ID = 0;
    private static final int MOST_HELD = 256;
    private static final Duration DELETION_LIMIT = Duration.ofSeconds(1);
    private static final long ANSWER_LIMIT_NS = TimeUnit.SECONDS.toNanos(5);

    /** A response stream id that differs from the one the consensus module uses. */
    private static final int RESPONSE_STREAM = 42_001;

    private final Path clusterDir;
    private final AeronArchive archive;

    private NodeLog(final Path clusterDir, final AeronArchive archive) {
        this.clusterDir = clusterDir;
        this.archive = archive;
    }

    /** The numbers of log segment files and snapshot recordings that a purge deleted. */
    public record Purged(long segments, long snapshots) {}

    /** Connects to a node's archive. Throws AeronException if the archive does not respond. */
    public static NodeLog open(final Path clusterDir, final Path aeronDir) {
        final Aeron.Context aeron = DriverSetup.newOutsideClientContext(aeronDir.toString());
        return new NodeLog(
                clusterDir,
                AeronArchive.connect(
                        new AeronArchive.Context()
                                .aeron(Aeron.connect(aeron))
                                .ownsAeronClient(true)
                                .messageTimeoutNs(ANSWER_LIMIT_NS)
                                .controlRequestChannel(
                                        CommonContext.IPC_CHANNEL + "?term-length=64k")
                                .controlResponseChannel(
                                        CommonContext.IPC_CHANNEL + "?term-length=64k")
                                .controlResponseStreamId(RESPONSE_STREAM)));
    }

    /** Returns the positions of complete snapshots, newest first. The node need not be running. */
    public static List<Long> snapshots(final Path clusterDir) {
        final Set<Long> module = new TreeSet<>();
        final Set<Long> service = new TreeSet<>();
        for (final RecordingLog.Entry entry : entries(clusterDir)) {
            if (entry.isValid && entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT) {
                (entry.serviceId == SERVICE_ID ? service : module).add(entry.logPosition);
            }
        }
        module.retainAll(service);
        final List<Long> positions = new ArrayList<>(module);
        Collections.reverse(positions);
        return positions;
    }

    /** Returns the size of the newest snapshot in bytes, or 0 if there is none. */
    public long snapshotBytes() {
        final List<Long> snapshots = snapshots(clusterDir);
        long bytes = 0;
        for (final RecordingLog.Entry entry : entries(clusterDir)) {
            if (!snapshots.isEmpty()
                    && entry.isValid
                    && entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT
                    && entry.logPosition == snapshots.get(0)) {
                final Recording found = recording(entry.recordingId);
                bytes += found == null ? 0 : found.length;
            }
        }
        return bytes;
    }

    /**
     * Deletes the old snapshots and the whole log segments before a position.
     *
     * @param position at most the position of the oldest kept snapshot.
     * @throws io.aeron.exceptions.AeronException if the archive refuses, as it does while another
     *     member replays those segments.
     */
    public Purged purge(final long position) {
        syncKeptSnapshots();
        final List<FileChannel> held = holdSegments();
        try {
            final long snapshots = purgeSnapshots();
            purgeCheckpoints();
            return new Purged(purgeSegments(position), snapshots);
        } finally {
            Await.until(DELETION_LIMIT, () -> archiveFiles(".del").isEmpty());
            CloseHelper.quietCloseAll(held);
        }
    }

    /**
     * Opens the segment files. Freeing a deleted file takes milliseconds, which this thread then
     * spends when it closes them, instead of the archive's, for which calls wait.
     */
    private List<FileChannel> holdSegments() {
        final List<FileChannel> held = new ArrayList<>();
        for (final File file : archiveFiles(".rec").stream().limit(MOST_HELD).toList()) {
            try {
                held.add(FileChannel.open(file.toPath()));
            } catch (final IOException purgedMeanwhile) {
                // The purge works without it.
            }
        }
        return held;
    }

    private List<File> archiveFiles(final String suffix) {
        final File[] files =
                clusterDir
                        .resolveSibling("archive")
                        .toFile()
                        .listFiles((dir, name) -> name.endsWith(suffix));
        return files == null ? List.of() : List.of(files);
    }

    /** Syncs the kept snapshots, which must be durable before the data they replace is purged. */
    private void syncKeptSnapshots() {
        try {
            DurableFiles.sync(clusterDir.resolve(RecordingLog.RECORDING_LOG_FILE_NAME));
            DurableFiles.syncTree(clusterDir.resolveSibling("archive"));
        } catch (final NoSuchFileException purgedMeanwhile) {
            // A concurrent purge deleted a file, so it has already synced the snapshots.
            return;
        } catch (final IOException failure) {
            throw new IllegalStateException(
                    "the snapshots cannot be synced: " + FileTrees.reason(failure), failure);
        }
    }

    private void purgeCheckpoints() {
        try {
            Checkpoints.purge(clusterDir.getParent(), snapshots(clusterDir));
        } catch (final IOException failure) {
            throw new IllegalStateException(
                    "an old checkpoint cannot be deleted: " + FileTrees.reason(failure), failure);
        }
    }

    private long purgeSegments(final long position) {
        final long recordingId = logRecordingId();
        final Recording found = recording(recordingId);
        if (found == null) {
            throw new IllegalStateException("the archive has no recording of the log");
        }
        final long base =
                AeronArchive.segmentFileBasePosition(
                        found.startPosition, position, found.termLength, found.segmentLength);
        if (base <= found.startPosition) {
            return 0;
        }
        try {
            return archive.purgeSegments(recordingId, base);
        } catch (final ArchiveException e) {
            final Recording now = recording(recordingId);
            if (now != null && now.startPosition >= base) {
                return 0; // a concurrent purge has already deleted the segments
            }
            throw e;
        }
    }

    /** Purges the recordings of old snapshots, and of those that a crash has left incomplete. */
    private long purgeSnapshots() {
        final long firstKept = firstKeptRecording(clusterDir);
        final long log = logRecordingId();
        return recordings(0, Integer.MAX_VALUE).stream()
                .map(Recording::id)
                .filter(id -> id < firstKept && id != log)
                .filter(this::purgeRecording)
                .count();
    }

    /**
     * Returns the lowest recording ID of the kept snapshots, or 0 if there are none. IDs increase,
     * so a snapshot that is still being recorded has higher ones.
     */
    static long firstKeptRecording(final Path clusterDir) {
        final List<Long> kept = snapshots(clusterDir).stream().limit(KEPT_SNAPSHOTS).toList();
        return entries(clusterDir).stream()
                .filter(
                        entry ->
                                entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT
                                        && kept.contains(entry.logPosition))
                .mapToLong(entry -> entry.recordingId)
                .min()
                .orElse(0);
    }

    private long logRecordingId() {
        try (RecordingLog log = new RecordingLog(clusterDir.toFile(), false)) {
            return log.findLastTermRecordingId();
        }
    }

    /** Returns false if a concurrent purge has already deleted the recording. */
    private boolean purgeRecording(final long recordingId) {
        try {
            archive.purgeRecording(recordingId);
            return true;
        } catch (final ArchiveException e) {
            if (e.errorCode() == ArchiveException.UNKNOWN_RECORDING) {
                return false;
            }
            throw e;
        }
    }

    private static List<RecordingLog.Entry> entries(final Path clusterDir) {
        try (RecordingLog log = new RecordingLog(clusterDir.toFile(), false)) {
            return List.copyOf(log.entries());
        }
    }

    private record Recording(
            long id, long startPosition, long length, int termLength, int segmentLength) {}

    /** Returns the recording with this id, or null if the archive has none. */
    private Recording recording(final long recordingId) {
        return recordings(recordingId, 1).stream()
                .filter(first -> first.id == recordingId)
                .findAny()
                .orElse(null);
    }

    private List<Recording> recordings(final long fromId, final int most) {
        final List<Recording> found = new ArrayList<>();
        archive.listRecordings(
                fromId,
                most,
                (controlSessionId,
                        correlationId,
                        id,
                        startTimestamp,
                        stopTimestamp,
                        startPosition,
                        stopPosition,
                        initialTermId,
                        segmentFileLength,
                        termBufferLength,
                        mtuLength,
                        sessionId,
                        streamId,
                        strippedChannel,
                        originalChannel,
                        sourceIdentity) ->
                        found.add(
                                new Recording(
                                        id,
                                        startPosition,
                                        Math.max(0, stopPosition - startPosition),
                                        termBufferLength,
                                        segmentFileLength)));
        return found;
    }

    @Override
    public void close() {
        archive.close();
    }
}
