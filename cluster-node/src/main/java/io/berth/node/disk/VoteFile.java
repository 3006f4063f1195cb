package io.berth.node.disk;

import io.aeron.cluster.NodeStateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Aeron's {@code node-state.dat}, which holds the newest term in which the node has voted. */
final class VoteFile {
    static final long NONE = -1;

    /** Each ballot takes one term, and the sync mark follows each election. */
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
            throw new DamageException(file, "it holds no vote");
        }
    }

    /** The file has no checksum, but a vote never goes back and does not jump. */
    static void verify(final Path nodeDir, final long syncedVote, final long lastTerm)
            throws IOException {
        final long vote = read(nodeDir);
        if (vote < syncedVote || vote > Math.max(syncedVote, lastTerm) + MAX_BALLOTS) {
            throw new DamageException(
                    file(nodeDir), "it names term " + vote + " after term " + syncedVote);
        }
    }
}
