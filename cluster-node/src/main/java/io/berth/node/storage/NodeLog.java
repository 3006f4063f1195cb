package io.berth.node.storage;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.berth.code.FileTrees;
import io.berth.storage.DurableFiles;
import io.berth.transport.DriverSetup;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The log and the snapshots that a running node has on its disk: what is there, and how what nobody
 * needs any more is deleted. Works from the node itself and from any process of the same user on
 * its machine. Connected to the node's archive until closed. One thread.
 */
public final class NodeLog implements AutoCloseable {
    /** Newest snapshots that are never deleted. */
    public static final int KEPT_SNAPSHOTS = 2;

    private static final int SERVICE_ID = 0;
    private static final long ANSWER_LIMIT_NS = TimeUnit.SECONDS.toNanos(5);

    /** Apart from the stream on which the node's own consensus module is answered. */
    private static final int RESPONSE_STREAM = 42_001;

    private final Path clusterDir;
    private final AeronArchive archive;

    private NodeLog(final Path clusterDir, final AeronArchive archive) {
        this.clusterDir = clusterDir;
        this.archive = archive;
    }

    /**
     * What was deleted.
     *
     * @param segments files of the log.
     * @param snapshots recordings of snapshots.
     */
    public record Purged(long segments, long snapshots) {}

    /**
     * Connects to a node's archive.
     *
     * @param clusterDir the directory {@code cluster} of the node.
     * @param aeronDir its media driver's directory.
     * @throws io.aeron.exceptions.AeronException when the archive does not answer.
     */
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

    /**
     * Needs no running node.
     *
     * @return log positions of the snapshots that can be loaded, the newest first.
     */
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

    /**
     * @return bytes that the newest snapshot takes on the disk; 0: there is none.
     */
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
     * Deletes all snapshots but the newest ones, and the log before a position, whole segments at a
     * time.
     *
     * @param position at most that of the oldest snapshot to be kept.
     * @throws io.aeron.exceptions.AeronException when the archive refuses, as it does while another
     *     member reads the log there.
     */
    public Purged purge(final long position) {
        syncKeptSnapshots();
        final long snapshots = purgeSnapshots();
        return new Purged(purgeSegments(position), snapshots);
    }

    /** What replaces the purged data must be on the disk first. */
    private void syncKeptSnapshots() {
        try {
            DurableFiles.syncTree(clusterDir.resolveSibling("archive"));
        } catch (final NoSuchFileException purgedMeanwhile) {
            // The other purge has synced them.
            return;
        } catch (final IOException failure) {
            throw new IllegalStateException(
                    "the snapshots cannot be synced: " + FileTrees.reason(failure), failure);
        }
    }

    private long purgeSegments(final long position) {
        final long recordingId;
        try (RecordingLog log = new RecordingLog(clusterDir.toFile(), false)) {
            recordingId = log.findLastTermRecordingId();
        }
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
                return 0; // the node and a command did it at once
            }
            throw e;
        }
    }

    /**
     * Their entries stay on record; what is loaded is always the newest. From the newest back to
     * the first that is gone: a year has thousands.
     */
    private long purgeSnapshots() {
        final List<Long> old = new ArrayList<>();
        for (final long recordingId : oldSnapshots(clusterDir)) {
            if (recording(recordingId) == null) {
                break;
            }
            old.add(recordingId);
        }
        Collections.reverse(old);
        return old.stream().filter(this::purgeRecording).count();
    }

    /**
     * The node may record another snapshot at this moment, of which only a part is on record yet:
     * old is only what is older than those that are kept.
     *
     * @return recordings of snapshots that nobody needs, the newest first.
     */
    static List<Long> oldSnapshots(final Path clusterDir) {
        final List<Long> kept = snapshots(clusterDir).stream().limit(KEPT_SNAPSHOTS).toList();
        final long oldestKept = kept.isEmpty() ? 0 : kept.get(kept.size() - 1);
        final List<Long> old = new ArrayList<>();
        for (final RecordingLog.Entry entry : entries(clusterDir)) {
            if (entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT
                    && (entry.serviceId == SERVICE_ID
                            || entry.serviceId == ConsensusModule.Configuration.SERVICE_ID)
                    && entry.logPosition < oldestKept) {
                old.add(entry.recordingId);
            }
        }
        Collections.reverse(old);
        return old;
    }

    /**
     * @return false: somebody else has done it, as the node and a command may do it at once.
     */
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

    private record Recording(long startPosition, long length, int termLength, int segmentLength) {}

    /**
     * @return null: the archive has none of this id.
     */
    private Recording recording(final long recordingId) {
        final Recording[] found = new Recording[1];
        archive.listRecording(
                recordingId,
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
                        found[0] =
                                new Recording(
                                        startPosition,
                                        Math.max(0, stopPosition - startPosition),
                                        termBufferLength,
                                        segmentFileLength));
        return found[0];
    }

    @Override
    public void close() {
        archive.close();
    }
}
