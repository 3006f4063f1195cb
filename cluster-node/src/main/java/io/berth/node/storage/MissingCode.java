package io.berth.node.storage;

import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A file in the node's directory with the number of code files that no node could supply. Backups
 * copy that number, because their own files do not show what is missing.
 */
public final class MissingCode {
    private static final String FILE = "code-missing";

    private MissingCode() {}

    /** Returns the number that the node in this directory recorded last, or 0. */
    public static int count(final Path nodeDir) {
        try {
            return Integer.parseInt(Files.readString(nodeDir.resolve(FILE)).strip());
        } catch (final IOException | NumberFormatException none) {
            return 0;
        }
    }

    static void record(final Path nodeDir, final int count) throws IOException {
        if (count == 0) {
            DurableFiles.delete(nodeDir.resolve(FILE));
        } else if (count != count(nodeDir)) {
            DurableFiles.write(nodeDir.resolve(FILE), List.of(Integer.toString(count)));
        }
    }
}
