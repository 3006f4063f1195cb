package io.berth.ops.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Keeps a local cluster's keys and data from other users and from git. */
final class ClusterPrivacy {
    private static final String IGNORE_FILE = ".gitignore";
    private static final String IGNORE_ALL = "# Berth keeps private keys and data here.\n*\n";

    private ClusterPrivacy() {}

    /**
     * Protects a new or existing cluster. A directory that the user chose may hold other files too,
     * so only the cluster's subdirectories are protected there.
     */
    static LocalCluster protect(final LocalCluster cluster) {
        if (isDedicated(cluster.directory())) {
            protect(cluster.directory());
        } else {
            protect(cluster.directory().resolve("keys"));
            cluster.processes().forEach(process -> protect(process.directory()));
        }
        return cluster;
    }

    private static boolean isDedicated(final Path directory) {
        return directory.endsWith(".berth");
    }

    private static void protect(final Path directory) {
        try {
            Files.writeString(
                    directory.resolve(IGNORE_FILE), IGNORE_ALL, StandardOpenOption.CREATE_NEW);
        } catch (final IOException ignored) {
            // The file exists, or the disk is full. Neither may keep a command from running.
        }
        try {
            PrivateFiles.closeToGroupAndOthers(directory);
        } catch (final IOException ignored) {
            // The cluster belongs to another user, or its file system has no modes.
        }
    }

    /** Removes the file that would keep a deleted cluster's directory from being empty. */
    static void remove(final Path directory) throws IOException {
        final Path file = directory.resolve(IGNORE_FILE);
        // The content identifies the file in a directory that was renamed or copied.
        if (isDedicated(directory)
                || Files.isRegularFile(file)
                        && Files.readString(file, ISO_8859_1).equals(IGNORE_ALL)) {
            Files.deleteIfExists(file);
        }
    }
}
