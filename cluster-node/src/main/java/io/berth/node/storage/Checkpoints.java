package io.berth.node.storage;

import io.berth.code.FileTrees;
import io.berth.node.disk.Scrub;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** A member's {@link Checkpoint}s, each in a directory that is named after its log position. */
public final class Checkpoints {
    /** The subdirectory of the member's directory. Placement nodes have none. */
    public static final String DIRECTORY = "checkpoints";

    private static final String RESTORED = "restored-position";

    private Checkpoints() {}

    /** Returns the directory of the checkpoint at a position, whether it exists or not. */
    public static Path at(final Path nodeDir, final long position) {
        return nodeDir.resolve(DIRECTORY).resolve(Long.toString(position));
    }

    /** Returns the positions of the checkpoints, newest first. */
    public static List<Long> positions(final Path nodeDir) throws IOException {
        return FileTrees.list(nodeDir.resolve(DIRECTORY)).stream()
                .map(path -> path.getFileName().toString())
                .filter(name -> name.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Lists and syncs the files of a draft, and renames it to the checkpoint at a position. */
    public static Checkpoint install(
            final Checkpoint draft, final Path nodeDir, final long position) throws IOException {
        final Path directory = at(nodeDir, position);
        Files.write(draft.directory().resolve(Checkpoint.LIST), draft.toBytes());
        DurableFiles.createDirectories(directory.getParent());
        FileTrees.delete(directory);
        DurableFiles.rename(draft.directory(), directory);
        return new Checkpoint(directory, draft.parts());
    }

    /** Deletes the checkpoints that are older than all snapshots that a purge keeps. */
    static void purge(final Path nodeDir, final List<Long> snapshots) throws IOException {
        for (final long position : positions(nodeDir)) {
            if (snapshots.size() >= NodeLog.KEPT_SNAPSHOTS
                    && position < snapshots.get(NodeLog.KEPT_SNAPSHOTS - 1)) {
                FileTrees.delete(at(nodeDir, position));
            }
        }
    }

    /** Verifies every file of the newest checkpoint, which is the one that a start needs. */
    public static void scrub(final Path nodeDir, final Scrub.Pace pace) throws IOException {
        for (final long position : positions(nodeDir).stream().limit(1).toList()) {
            try {
                final Checkpoint checkpoint = Checkpoint.read(at(nodeDir, position));
                for (final Checkpoint.Part part : checkpoint.parts()) {
                    checkpoint.verify(part, pace);
                }
            } catch (final IOException failure) {
                // A pass over a large state outlasts its checkpoint while the member is busy.
                if (Files.exists(at(nodeDir, position))) {
                    throw failure;
                }
            }
        }
    }

    /** Records that a stopped member's data is about to be replaced with a backup. */
    public static void markRestored(final Path nodeDir, final long logEnd) throws IOException {
        DurableFiles.write(nodeDir.resolve(RESTORED), List.of(Long.toString(logEnd)));
    }

    /** Returns where the log of the backup that was last restored ends, or 0 if there was none. */
    public static long restoredAt(final Path nodeDir) throws IOException {
        final Path file = nodeDir.resolve(RESTORED);
        try {
            return Files.exists(file)
                    ? Long.parseLong(Files.readString(file, StandardCharsets.ISO_8859_1).strip())
                    : 0;
        } catch (final NumberFormatException garbled) {
            throw new IOException(
                    file + " holds no log position; restore the backup again, or delete that file",
                    garbled);
        }
    }
}
