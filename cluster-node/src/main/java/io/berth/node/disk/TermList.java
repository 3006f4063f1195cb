package io.berth.node.disk;

import io.aeron.cluster.RecordingLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;

/**
 * A copy in memory of Aeron's {@code recording.log}, which lists leadership terms and snapshots.
 */
final class TermList {
    private static final int ENTRY_LENGTH = 64;
    private static final long UNKNOWN = -1;

    /** A term or snapshot part. {@code position} is the snapshot's, or the term's end or -1. */
    public record Entry(
            int index,
            long recordingId,
            long termId,
            long termBase,
            long position,
            int serviceId,
            int type) {
        boolean isTerm() {
            return type == RecordingLog.ENTRY_TYPE_TERM;
        }

        boolean isSnapshot() {
            return type == RecordingLog.ENTRY_TYPE_SNAPSHOT;
        }

        /** Returns the minimum log length for which this entry is valid. */
        long needs() {
            return isTerm() ? termBase : position;
        }
    }

    private final Path file;
    private final ByteBuffer bytes;
    private final List<Entry> entries = new ArrayList<>();

    private TermList(final Path file, final byte[] content) {
        this.file = file;
        // The last entry is not padded.
        bytes =
                ByteBuffer.wrap(Arrays.copyOf(content, BitUtil.align(content.length, ENTRY_LENGTH)))
                        .order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at + RecordingLog.ENDPOINT_OFFSET <= content.length; at += ENTRY_LENGTH) {
            entries.add(
                    new Entry(
                            entries.size(),
                            bytes.getLong(at + RecordingLog.RECORDING_ID_OFFSET),
                            bytes.getLong(at + RecordingLog.LEADERSHIP_TERM_ID_OFFSET),
                            bytes.getLong(at + RecordingLog.TERM_BASE_LOG_POSITION_OFFSET),
                            bytes.getLong(at + RecordingLog.LOG_POSITION_OFFSET),
                            bytes.getInt(at + RecordingLog.SERVICE_ID_OFFSET),
                            bytes.getInt(at + RecordingLog.ENTRY_TYPE_OFFSET)));
        }
    }

    static Path file(final Path nodeDir) {
        return nodeDir.resolve("cluster").resolve(RecordingLog.RECORDING_LOG_FILE_NAME);
    }

    static TermList read(final Path nodeDir) throws IOException {
        final Path file = file(nodeDir);
        return new TermList(file, Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
    }

    List<Entry> entries() {
        return entries;
    }

    /** Returns the newest term, or null. */
    Entry lastTerm() {
        return entries.stream()
                .filter(this::isTerm)
                .max(Comparator.comparingLong(Entry::termId))
                .orElse(null);
    }

    /** Excludes blank entries left by a power loss, which would look like term 0. */
    private boolean isTerm(final Entry entry) {
        return entry.isTerm() && entry.serviceId == UNKNOWN;
    }

    /** Returns the parts of each snapshot by its position, the newest first. */
    Map<Long, List<Entry>> snapshots() {
        final Map<Long, List<Entry>> byPosition = new TreeMap<>(Comparator.reverseOrder());
        entries.stream()
                .filter(Entry::isSnapshot)
                .forEach(
                        part ->
                                byPosition
                                        .computeIfAbsent(part.position, key -> new ArrayList<>())
                                        .add(part));
        return byPosition;
    }

    /**
     * Returns the checksum of the first entries. It omits the end of a term, which is set later.
     */
    int checksum(final int count) {
        final CRC32C crc = new CRC32C();
        final int after = RecordingLog.LOG_POSITION_OFFSET + Long.BYTES;
        for (final Entry entry : entries.subList(0, count)) {
            final int at = entry.index * ENTRY_LENGTH;
            crc.update(
                    bytes.array(), at, entry.isTerm() ? RecordingLog.LOG_POSITION_OFFSET : after);
            crc.update(bytes.array(), at + after, RecordingLog.ENDPOINT_OFFSET - after);
        }
        return (int) crc.getValue();
    }

    /** Returns the ids of the recordings that a mark covers. */
    Set<Long> recordings(final SyncMark mark) {
        return entries.subList(0, mark.entries()).stream()
                .map(Entry::recordingId)
                .collect(Collectors.toSet());
    }

    void verify(final SyncMark mark) throws DamageException {
        if (entries.size() < mark.entries()) {
            throw damage("it has " + entries.size() + " of " + mark.entries() + " entries");
        }
        if (checksum(mark.entries()) != mark.entriesChecksum()) {
            throw damage("it has a wrong checksum");
        }
    }

    DamageException damage(final String problem) {
        return new DamageException(file, problem);
    }

    /** Returns the file's content without the dropped entries and those beyond the log's end. */
    byte[] without(final Collection<Entry> dropped, final long logEnd) {
        final List<Entry> kept =
                entries.stream()
                        .filter(
                                entry ->
                                        (isTerm(entry) || entry.isSnapshot())
                                                && entry.needs() <= logEnd
                                                && !dropped.contains(entry))
                        .toList();
        final Map<Long, Long> bases = new HashMap<>();
        kept.stream().filter(Entry::isTerm).forEach(term -> bases.put(term.termId, term.termBase));
        final ByteBuffer out =
                ByteBuffer.allocate(kept.size() * ENTRY_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        for (final Entry entry : kept) {
            final int at = out.position();
            out.put(bytes.array(), entry.index * ENTRY_LENGTH, ENTRY_LENGTH);
            if (entry.isTerm() && entry.position != UNKNOWN) {
                final boolean fits =
                        entry.position >= entry.termBase
                                && entry.position <= logEnd
                                && entry.position % FrameChecksum.HEADER == 0;
                out.putLong(
                        at + RecordingLog.LOG_POSITION_OFFSET,
                        bases.getOrDefault(entry.termId + 1, fits ? entry.position : UNKNOWN));
            }
        }
        return out.array();
    }

    /** Returns whether the file has exactly this content. */
    boolean has(final byte[] content) {
        return Arrays.equals(bytes.array(), content) && file.toFile().length() == content.length;
    }
}
