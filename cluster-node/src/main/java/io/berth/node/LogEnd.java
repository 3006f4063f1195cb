package io.berth.node;

import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.codecs.CatalogHeaderDecoder;
import io.aeron.archive.codecs.RecordingDescriptorDecoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderDecoder;
import io.aeron.cluster.RecordingLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Where the log of a stopped node ends. Logs are ordered as in an election, so the greatest log of
 * a majority holds every committed entry.
 *
 * @param term the last leadership term in the log.
 * @param position the log position after the last entry.
 */
public record LogEnd(long term, long position) implements Comparable<LogEnd> {
    /** The end of a node that has no log. */
    public static final LogEnd NONE = new LogEnd(-1, -1);

    private static final int ENTRY_HEADER = RecordingDescriptorHeaderDecoder.BLOCK_LENGTH;
    private static final int VERSION = RecordingDescriptorDecoder.SCHEMA_VERSION;

    /**
     * Reads the end of the log in a stopped node's directory.
     *
     * @throws IOException if the files are damaged, or the node was not shut down cleanly.
     */
    public static LogEnd of(final Path nodeDir) throws IOException {
        if (!NodeRejoin.hasData(nodeDir)) {
            return NONE;
        }
        try (RecordingLog log = new RecordingLog(nodeDir.resolve("cluster").toFile(), false)) {
            final RecordingLog.Entry term = log.findLastTerm();
            final long position = stopPosition(nodeDir, term.recordingId);
            if (position == AeronArchive.NULL_POSITION) {
                throw new IOException("it was not shut down cleanly");
            }
            return new LogEnd(term.leadershipTermId, position);
        } catch (final RuntimeException damage) {
            throw new IOException("its list of recordings is damaged", damage);
        }
    }

    private static long stopPosition(final Path nodeDir, final long recordingId)
            throws IOException {
        final UnsafeBuffer catalog =
                new UnsafeBuffer(Files.readAllBytes(nodeDir.resolve(SnapshotBackup.CATALOG)));
        final CatalogHeaderDecoder header =
                new CatalogHeaderDecoder()
                        .wrap(catalog, 0, CatalogHeaderDecoder.BLOCK_LENGTH, VERSION);
        final RecordingDescriptorHeaderDecoder entry = new RecordingDescriptorHeaderDecoder();
        final RecordingDescriptorDecoder recording = new RecordingDescriptorDecoder();
        int offset = header.length();
        while (offset + ENTRY_HEADER < catalog.capacity()
                && entry.wrap(catalog, offset, ENTRY_HEADER, VERSION).length() > 0) {
            recording.wrap(
                    catalog,
                    offset + ENTRY_HEADER,
                    RecordingDescriptorDecoder.BLOCK_LENGTH,
                    VERSION);
            if (recording.recordingId() == recordingId) {
                return recording.stopPosition();
            }
            offset += BitUtil.align(ENTRY_HEADER + entry.length(), header.alignment());
        }
        throw new IOException("its archive lacks the log");
    }

    @Override
    public int compareTo(final LogEnd other) {
        return Comparator.comparingLong(LogEnd::term)
                .thenComparingLong(LogEnd::position)
                .compare(this, other);
    }
}
