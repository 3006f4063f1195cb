package io.berth.node.disk;

import io.aeron.cluster.NodeStateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Aeron's {@code node-state.dat}, which holds the newest term in which the node has voted. */
final class VoteFile {
    static final long NONE = -1;

    /** The most terms by which a vote can plausibly be ahead of the sync mark. */
    private static final long MAX_BALLOTS = 1_000;

    private VoteFile() {}

    static Path file(final Path nodeDir) {
        return nodeDir.resolve("cluster").resolve(NodeStateFile.FILENAME);
    }

    static long read(final Path nodeDir) throws IOException {
        final Path file = file(nodeDir);
        if (!Files.exists(file)) {
            return NONE;
        }
        try (NodeStateFile state = new NodeStateFile(file.getParent().toFile(), false, 0)) {
            return state.candidateTerm().candidateTermId();
        } catch (final RuntimeException unreadable) {
            throw new DamageException(file, "it cannot be parsed");
        }
    }

    /** Checks that the vote neither decreased nor jumped, because the file has no checksum. */
    static void verify(final Path nodeDir, final long syncedVote, final long lastTerm)
            throws IOException {
        final long vote = read(nodeDir);
        if (vote < syncedVote || vote > Math.max(syncedVote, lastTerm) + MAX_BALLOTS) {
            throw new DamageException(
                    file(nodeDir),
                    "its vote in term " + vote + " cannot follow the synced term " + syncedVote);
        }
    }
}
