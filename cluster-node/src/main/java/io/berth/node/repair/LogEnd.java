package io.berth.node.repair;

import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.RecordingLog;
import io.berth.node.disk.ArchiveCatalog;
import io.berth.node.disk.Recovery;
import io.berth.node.member.Membership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;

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

    /**
     * Reads the end of the log in a stopped node's directory.
     *
     * @throws IOException if the files are damaged, or the node was not shut down cleanly.
     */
    public static LogEnd of(final Path nodeDir) throws IOException {
        if (NodeRepair.reason(nodeDir) != null) {
            throw new IOException(NodeRepair.reason(nodeDir));
        }
        if (!Membership.hasData(nodeDir)) {
            return NONE;
        }
        Recovery.verify(nodeDir);
        try (RecordingLog log = new RecordingLog(nodeDir.resolve("cluster").toFile(), false)) {
            final RecordingLog.Entry term = log.findLastTerm();
            final long position =
                    ArchiveCatalog.stopPosition(nodeDir.resolve("archive"), term.recordingId);
            if (position == AeronArchive.NULL_POSITION) {
                throw new IOException("it was not shut down cleanly");
            }
            return new LogEnd(term.leadershipTermId, position);
        } catch (final RuntimeException damage) {
            throw new IOException("its list of recordings is damaged", damage);
        }
    }

    @Override
    public int compareTo(final LogEnd other) {
        return Comparator.comparingLong(LogEnd::term)
                .thenComparingLong(LogEnd::position)
                .compare(this, other);
    }
}
