package io.berth.node.storage;

import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.codecs.CatalogHeaderDecoder;
import io.aeron.archive.codecs.RecordingDescriptorDecoder;
import io.aeron.archive.codecs.RecordingDescriptorEncoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderDecoder;
import io.aeron.archive.codecs.RecordingState;
import io.aeron.cluster.RecordingLog;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.node.disk.ArchiveCatalog;
import io.berth.transport.DriverSetup;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds a backup from a node's newest snapshot: a data directory with the snapshot, the function
 * code and an empty log. Snapshots are immutable, so the node keeps running during the copy.
 */
public final class SnapshotBackup {
    public static final String CATALOG = "archive/archive.catalog";
    public static final String RECORDING_LOG = "cluster/" + RecordingLog.RECORDING_LOG_FILE_NAME;

    /** How long to wait for the archive to record a new snapshot's stop position. */
    private static final long END_LIMIT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long LOOK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final String SCRATCH = ".backup-";
    private static final int ENTRY_HEADER = RecordingDescriptorHeaderDecoder.BLOCK_LENGTH;
    private static final int VERSION = RecordingDescriptorDecoder.SCHEMA_VERSION;

    private final Path nodeDir;
    private final long logRecordingId;

    /** The service's recording, then the consensus module's. */
    private final List<RecordingLog.Entry> parts;

    private final ByteArrayOutputStream catalog = new ByteArrayOutputStream();

    /** The used bytes of each segment file. The rest of a segment is sparse. */
    private final Map<String, Long> segments = new LinkedHashMap<>();

    /** Receives the files of a backup in order, with the manifest last. */
    public interface Target {
        void put(String name, Content content) throws IOException;

        /** Adds an immutable file, which an implementation may link instead of copying. */
        default void putFixed(final String name, final Path file) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                put(name, in::transferTo);
            }
        }
    }

    /** Writes the content of one file. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Locates the node's newest snapshot, and throws if there is none. */
    public SnapshotBackup(final Path nodeDir) throws IOException {
        this.nodeDir = nodeDir;
        final Path clusterDir = nodeDir.resolve("cluster");
        final List<Long> positions = NodeLog.snapshots(clusterDir);
        if (positions.isEmpty()) {
            throw new IOException("the node has no snapshot");
        }
        try (RecordingLog log = new RecordingLog(clusterDir.toFile(), false)) {
            logRecordingId = log.findLastTermRecordingId();
            final Map<Integer, RecordingLog.Entry> byService =
                    new TreeMap<>(Comparator.reverseOrder());
            for (final RecordingLog.Entry entry : log.entries()) {
                if (entry.isValid
                        && entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT
                        && entry.logPosition == positions.get(0)) {
                    byService.put(entry.serviceId, entry);
                }
            }
            parts = List.copyOf(byService.values());
        }
        final long deadlineNs = System.nanoTime() + END_LIMIT_NS;
        while (!readCatalog()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("the archive lacks a part of the newest snapshot");
            }
            LockSupport.parkNanos(LOOK_AGAIN_NS);
        }
    }

    /** Deletes the links that an interrupted backup has left in a member's directory. */
    public static void deleteScratch(final Path nodeDir) throws IOException {
        for (final Path path : FileTrees.list(nodeDir)) {
            if (path.getFileName().toString().startsWith(SCRATCH)) {
                FileTrees.delete(path);
            }
        }
    }

    /** Returns the snapshot's cluster time, which is the same on all nodes. */
    Instant time() {
        return Instant.ofEpochSecond(TimeUnit.NANOSECONDS.toSeconds(parts.get(0).timestamp));
    }

    /** Returns the snapshot's size, excluding function code. */
    long bytes() {
        return segments.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Writes the backup. {@code cell} is the cluster's name in the manifest. */
    public void writeTo(final Target target, final String cell, final int node) throws IOException {
        for (final Map.Entry<String, Long> segment : segments.entrySet()) {
            target.put(segment.getKey(), out -> copy(segment.getKey(), segment.getValue(), out));
        }
        final byte[] terms = recordingLog();
        target.put(CATALOG, catalog::writeTo);
        target.put(RECORDING_LOG, out -> out.write(terms));
        final long bytes = bytes() + catalog.size() + terms.length + writeFixedFiles(target);
        final BackupManifest manifest =
                new BackupManifest(
                        cell,
                        node,
                        EpochFiles.used(nodeDir),
                        bytes,
                        time().toString(),
                        MissingCode.count(nodeDir));
        target.put(BackupManifest.FILE, out -> out.write(manifest.toBytes()));
    }

    /** Returns the immutable files that belong to the snapshot: function code, or a checkpoint. */
    List<Path> fixedFiles() throws IOException {
        if (!hasCheckpoints()) {
            return CodeStore.filesOf(nodeDir);
        }
        final Path directory = Checkpoints.at(nodeDir, parts.get(0).logPosition);
        return Stream.concat(
                        Checkpoint.read(directory).parts().stream().map(Checkpoint.Part::name),
                        Stream.of(Checkpoint.LIST))
                .map(directory::resolve)
                .toList();
    }

    boolean hasCheckpoints() {
        return Files.isDirectory(nodeDir.resolve(Checkpoints.DIRECTORY));
    }

    /** Writes the immutable files and returns their total size in bytes. */
    private long writeFixedFiles(final Target target) throws IOException {
        if (!hasCheckpoints()) {
            return writeCode(target);
        }
        // Links keep the files while they are copied, as a busy member soon purges the checkpoint.
        final Path held = Files.createTempDirectory(nodeDir, SCRATCH);
        try {
            final List<Path> files = fixedFiles();
            for (final Path file : files) {
                Files.createLink(held.resolve(file.getFileName()), file);
            }
            for (final Path file : files) {
                // A link would share any damage, and keep a backlog's space after it has run.
                target.put(
                        nodeDir.relativize(file).toString(),
                        out -> Files.copy(held.resolve(file.getFileName()), out));
            }
            return Checkpoint.read(held).bytes();
        } finally {
            IoUtil.delete(held.toFile(), true);
        }
    }

    private long writeCode(final Target target) throws IOException {
        long bytes = 0;
        for (final Path file : CodeStore.filesOf(nodeDir)) {
            try {
                final long length = Files.size(file);
                target.putFixed(nodeDir.relativize(file).toString(), file);
                bytes += length;
            } catch (final NoSuchFileException e) {
                // Unreferenced code may be deleted during the backup.
                if (Files.exists(file)) {
                    throw e;
                }
            }
        }
        return bytes;
    }

    private void copy(final String name, final long length, final OutputStream out)
            throws IOException {
        try (FileChannel file = FileChannel.open(nodeDir.resolve(name))) {
            long done = 0;
            while (done < length) {
                final long more = file.transferTo(done, length - done, Channels.newChannel(out));
                if (more == 0) {
                    throw new EOFException(name + " ends early");
                }
                done += more;
            }
        }
    }

    /** Copies the catalog entries of the snapshot and log. Returns false if one is incomplete. */
    private boolean readCatalog() throws IOException {
        final byte[] all = Files.readAllBytes(nodeDir.resolve(CATALOG));
        final UnsafeBuffer buffer = new UnsafeBuffer(all);
        final CatalogHeaderDecoder header =
                new CatalogHeaderDecoder()
                        .wrap(buffer, 0, CatalogHeaderDecoder.BLOCK_LENGTH, VERSION);
        final RecordingDescriptorHeaderDecoder entry = new RecordingDescriptorHeaderDecoder();
        final RecordingDescriptorDecoder recording = new RecordingDescriptorDecoder();
        catalog.reset();
        catalog.write(all, 0, header.length());
        int found = 0;
        int offset = header.length();
        while (offset + ENTRY_HEADER < all.length
                && entry.wrap(buffer, offset, ENTRY_HEADER, VERSION).length() > 0) {
            final int length = BitUtil.align(ENTRY_HEADER + entry.length(), header.alignment());
            recording.wrap(
                    buffer,
                    offset + ENTRY_HEADER,
                    RecordingDescriptorDecoder.BLOCK_LENGTH,
                    VERSION);
            if (entry.state() == RecordingState.VALID && take(recording, buffer)) {
                catalog.write(all, offset, length);
                found++;
            }
            offset += length;
        }
        return found == parts.size() + 1;
    }

    private boolean take(final RecordingDescriptorDecoder recording, final UnsafeBuffer buffer) {
        final long id = recording.recordingId();
        if (id == logRecordingId) {
            final long position = parts.get(0).logPosition;
            new RecordingDescriptorEncoder()
                    .wrap(buffer, recording.offset())
                    .startPosition(position)
                    .stopPosition(position)
                    // The log is empty and all nodes restore it, so its frames can get shorter.
                    .mtuLength(DriverSetup.DATAGRAM_LENGTH)
                    .stopTimestamp(time().toEpochMilli());
            ArchiveCatalog.addChecksum(buffer.byteArray(), recording.offset() - ENTRY_HEADER);
            return true;
        }
        final long start = recording.startPosition();
        final long stop = recording.stopPosition();
        if (stop == AeronArchive.NULL_POSITION
                || parts.stream().noneMatch(part -> part.recordingId == id)) {
            return false;
        }
        final int segment = recording.segmentFileLength();
        final long first =
                AeronArchive.segmentFileBasePosition(
                        start, start, recording.termBufferLength(), segment);
        for (long base = first; base < stop; base += segment) {
            segments.put("archive/" + id + "-" + base + ".rec", Math.min(segment, stop - base));
        }
        return true;
    }

    /** Returns a recording.log with the snapshot and its term, built in a temporary file. */
    private byte[] recordingLog() throws IOException {
        final Path scratch = Files.createTempDirectory(nodeDir, SCRATCH);
        try (RecordingLog log = new RecordingLog(scratch.toFile(), true)) {
            final RecordingLog.Entry first = parts.get(0);
            log.appendTerm(
                    logRecordingId,
                    first.leadershipTermId,
                    first.termBaseLogPosition,
                    first.timestamp);
            for (final RecordingLog.Entry part : parts) {
                log.appendSnapshot(
                        part.recordingId,
                        part.leadershipTermId,
                        part.termBaseLogPosition,
                        part.logPosition,
                        part.timestamp,
                        part.serviceId);
            }
            return Files.readAllBytes(scratch.resolve(RecordingLog.RECORDING_LOG_FILE_NAME));
        } finally {
            IoUtil.delete(scratch.toFile(), true);
        }
    }
}
