package io.berth.node.storage;

import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Stores two cluster epochs outside the Raft log (rule 2): the highest that this node has seen, and
 * the lowest that a restored state may use. Each is a number in a text file that backups and
 * restores do not copy.
 */
public final class EpochFiles {
    /** The highest epoch that fits in an id. */
    public static final int MAX_EPOCH = 127;

    private static final String USED = "cell-epoch";
    private static final String RESTORED = "restored-epoch";

    private EpochFiles() {}

    /** Returns the highest epoch that the node has seen, or 0 if it has seen none. */
    public static int used(final Path nodeDir) throws IOException {
        return read(nodeDir.resolve(USED));
    }

    /** Saves an epoch if it is higher than the stored one. */
    public static void keepUsed(final Path nodeDir, final int epoch) throws IOException {
        try {
            if (epoch <= used(nodeDir)) {
                return;
            }
        } catch (final IOException ignored) {
            // The file is damaged, so overwrite it with the epoch from the log.
        }
        write(nodeDir.resolve(USED), epoch);
    }

    /** Returns the lowest epoch that a restored state may use, or 0 if there was no restore. */
    public static int restored(final Path nodeDir) throws IOException {
        return read(nodeDir.resolve(RESTORED));
    }

    /**
     * Marks a stopped node's state as restored. Once leader, the node logs the epoch in the
     * application version of its new-term event.
     */
    public static void markRestored(final Path nodeDir, final int epoch) throws IOException {
        write(nodeDir.resolve(RESTORED), epoch);
    }

    private static int read(final Path file) throws IOException {
        if (!Files.exists(file)) {
            return 0;
        }
        final String text = Files.readString(file, StandardCharsets.US_ASCII).trim();
        try {
            final int epoch = Integer.parseInt(text);
            if (epoch >= 1 && epoch <= MAX_EPOCH) {
                return epoch;
            }
        } catch (final NumberFormatException notANumber) {
            throw new IOException(
                    file + " holds no valid cluster epoch: '" + text + "'", notANumber);
        }
        throw new IOException(file + " holds no valid cluster epoch: '" + text + "'");
    }

    private static void write(final Path file, final int epoch) throws IOException {
        DurableFiles.write(file, List.of(Integer.toString(epoch)));
    }
}
