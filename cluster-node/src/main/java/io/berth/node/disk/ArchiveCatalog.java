package io.berth.node.disk;

import io.aeron.archive.ArchiveMarkFile;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.codecs.CatalogHeaderDecoder;
import io.aeron.archive.codecs.CatalogHeaderEncoder;
import io.aeron.archive.codecs.RecordingDescriptorDecoder;
import io.aeron.archive.codecs.RecordingDescriptorEncoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderDecoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderEncoder;
import io.aeron.archive.codecs.RecordingState;
import io.aeron.cluster.ConsensusModule;
import io.berth.storage.DiskFaults;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;
import org.agrona.SemanticVersion;
import org.agrona.concurrent.UnsafeBuffer;

/** An in-memory copy of the archive's catalog, the file that lists its recordings. */
public final class ArchiveCatalog {
    static final String FILE = "archive.catalog";

    private static final int HEADER = CatalogHeaderDecoder.BLOCK_LENGTH;
    private static final int ENTRY_HEADER = RecordingDescriptorHeaderDecoder.BLOCK_LENGTH;
    private static final int VERSION = RecordingDescriptorDecoder.SCHEMA_VERSION;
    private static final int ALIGNMENT = BitUtil.CACHE_LINE_LENGTH;
    private static final long MAX_IDS = 1L << 40;

    private final Path file;
    private final UnsafeBuffer buffer;
    private final Map<Long, Integer> offsets = new TreeMap<>();
    private final Map<Long, Recording> recordings = new TreeMap<>();
    private int end = HEADER;
    private long nextId;

    private ArchiveCatalog(final Path file, final byte[] bytes) {
        this.file = file;
        buffer = new UnsafeBuffer(bytes);
    }

    static ArchiveCatalog read(final Path archiveDir) throws IOException {
        final Path file = archiveDir.resolve(FILE);
        if (!Files.exists(file)) {
            throw new DamageException(file, "it is missing");
        }
        final ArchiveCatalog catalog = new ArchiveCatalog(file, Files.readAllBytes(file));
        catalog.parse();
        return catalog;
    }

    /** Returns where a recording ends, or -1 if it has not been stopped. */
    public static long stopPosition(final Path archiveDir, final long id) throws IOException {
        return read(archiveDir).require(id).stop();
    }

    /**
     * Returns the frame length of the log or the newest snapshot, whichever is longer, or 0 if
     * there is neither.
     */
    public static int frameLength(final Path archiveDir) throws IOException {
        final ArchiveCatalog catalog = read(archiveDir);
        int ofLog = 0;
        int ofNewest = 0;
        for (final int offset : catalog.offsets.values()) {
            final RecordingDescriptorDecoder fields = catalog.fieldsAt(offset);
            ofNewest = fields.mtuLength();
            if (fields.streamId() == ConsensusModule.Configuration.logStreamId()) {
                ofLog = ofNewest;
            }
        }
        return Math.max(ofLog, ofNewest);
    }

    private void parse() throws DamageException {
        require(buffer.capacity() >= HEADER, "it has no header");
        final CatalogHeaderDecoder header =
                new CatalogHeaderDecoder().wrap(buffer, 0, HEADER, VERSION);
        require(
                SemanticVersion.major(header.version()) == ArchiveMarkFile.MAJOR_VERSION
                        && header.length() == HEADER
                        && header.alignment() == ALIGNMENT,
                "its header is invalid");
        nextId = header.nextRecordingId() < MAX_IDS ? header.nextRecordingId() : 0;
        // A power loss can tear the last entry. That counts as damage only if the entry is needed.
        long lastId = -1;
        while (hasEntryAfter(lastId)) {
            final Recording recording = recordingAt(end);
            lastId = recording.id();
            if (isValid(end)) {
                offsets.put(lastId, end);
                recordings.put(lastId, recording);
            }
            end += BitUtil.align(ENTRY_HEADER + entry(end).length(), ALIGNMENT);
        }
        nextId = Math.max(nextId, lastId + 1);
    }

    private boolean hasEntryAfter(final long lastId) {
        final int room = buffer.capacity() - end - ENTRY_HEADER;
        if (room <= 0
                || entry(end).length() < RecordingDescriptorDecoder.BLOCK_LENGTH
                || entry(end).length() > room) {
            return false;
        }
        final Recording recording = recordingAt(end);
        return recording.id() > lastId
                && recording.id() < MAX_IDS
                && (!isValid(end) || recording.isPlausible());
    }

    private boolean isValid(final int offset) {
        return buffer.getInt(
                        offset + RecordingDescriptorHeaderDecoder.stateEncodingOffset(),
                        ByteOrder.LITTLE_ENDIAN)
                == RecordingState.VALID.value();
    }

    private void require(final boolean holds, final String problem) throws DamageException {
        if (!holds) {
            throw new DamageException(file, problem);
        }
    }

    private RecordingDescriptorHeaderDecoder entry(final int offset) {
        return new RecordingDescriptorHeaderDecoder().wrap(buffer, offset, ENTRY_HEADER, VERSION);
    }

    private RecordingDescriptorDecoder fieldsAt(final int offset) {
        return new RecordingDescriptorDecoder()
                .wrap(
                        buffer,
                        offset + ENTRY_HEADER,
                        RecordingDescriptorDecoder.BLOCK_LENGTH,
                        VERSION);
    }

    private Recording recordingAt(final int offset) {
        final RecordingDescriptorDecoder fields = fieldsAt(offset);
        return new Recording(
                file.getParent(),
                fields.recordingId(),
                fields.startPosition(),
                fields.stopPosition(),
                fields.initialTermId(),
                fields.termBufferLength(),
                fields.segmentFileLength(),
                fields.sessionId());
    }

    /** Returns null for a recording that was purged or never existed. */
    Recording get(final long id) {
        return recordings.get(id);
    }

    Recording require(final long id) throws DamageException {
        require(recordings.containsKey(id), "it lacks recording " + id);
        return get(id);
    }

    List<Recording> recordings() {
        return List.copyOf(recordings.values());
    }

    /** Checks the entries of these recordings, as far as they have not been purged. */
    void verifyChecksums(final Collection<Long> ids) throws DamageException {
        for (final long id : ids) {
            require(
                    !offsets.containsKey(id) || hasChecksum(offsets.get(id)),
                    "recording " + id + " has a wrong checksum");
        }
    }

    /** Also accepts a checksum from before the stop, which older releases leave after a crash. */
    private boolean hasChecksum(final int offset) {
        final int stored = entry(offset).checksum();
        final byte[] copy =
                Arrays.copyOfRange(
                        buffer.byteArray(), offset, offset + ENTRY_HEADER + entry(offset).length());
        if (stored == checksum(copy, 0)) {
            return true;
        }
        new RecordingDescriptorEncoder()
                .wrap(new UnsafeBuffer(copy), ENTRY_HEADER)
                .stopPosition(AeronArchive.NULL_POSITION)
                .stopTimestamp(AeronArchive.NULL_TIMESTAMP);
        return stored == checksum(copy, 0);
    }

    void stop(final long id, final long position) {
        final RecordingDescriptorEncoder fields =
                new RecordingDescriptorEncoder().wrap(buffer, offsets.get(id) + ENTRY_HEADER);
        if (!get(id).isStopped()) {
            fields.stopTimestamp(System.currentTimeMillis());
        }
        fields.stopPosition(position);
    }

    /** Writes the changes in place, so that a full disk does not prevent it. */
    void save() throws IOException {
        new CatalogHeaderEncoder().wrap(buffer, 0).nextRecordingId(nextId);
        offsets.values().forEach(offset -> addChecksum(buffer.byteArray(), offset));
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(buffer.byteArray(), 0, Math.min(end, buffer.capacity()));
            out.setLength(end);
        } catch (final IOException failure) {
            throw DiskFaults.naming(file, failure);
        }
        DurableFiles.sync(file);
    }

    /** Updates the checksum of the entry at this offset of a catalog, after a change to it. */
    public static void addChecksum(final byte[] catalog, final int offset) {
        new RecordingDescriptorHeaderEncoder()
                .wrap(new UnsafeBuffer(catalog), offset)
                .checksum(checksum(catalog, offset));
    }

    private static int checksum(final byte[] catalog, final int offset) {
        final int length = new UnsafeBuffer(catalog).getInt(offset, ByteOrder.LITTLE_ENDIAN);
        return FrameChecksum.of(new CRC32C(), catalog, offset, length);
    }
}
