package io.berth.ops.layers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/** Lets workers and functions, which run as other users, read files whatever the umask is. */
public final class ReadableFiles {
    private ReadableFiles() {}

    /** Creates an absolute directory and its missing parents. Existing ones stay as they are. */
    public static void createDirectories(final Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(directory.getParent());
            makeReadable(Files.createDirectories(directory));
        }
    }

    /** Makes a tree readable by everybody, and writable only by its owner. */
    public static void openUp(final Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (final Path file : files.filter(one -> !Files.isSymbolicLink(one)).toList()) {
                makeReadable(file);
            }
        }
    }

    private static void makeReadable(final Path file) throws IOException {
        final boolean isEntered = Files.isDirectory(file) || Files.isExecutable(file);
        Files.setPosixFilePermissions(
                file, PosixFilePermissions.fromString(isEntered ? "rwxr-xr-x" : "rw-r--r--"));
    }
}
