package io.berth.proof.watch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The number of files in a directory tree, and their total size. */
record DirectoryUse(long files, long bytes) {
    private static final DirectoryUse UNKNOWN =
            new DirectoryUse(ProcFiles.UNKNOWN, ProcFiles.UNKNOWN);

    /** Sums the matching files. A file that is deleted meanwhile adds no bytes. */
    static DirectoryUse of(final Path directory, final Predicate<Path> wanted) {
        if (directory == null || !Files.isDirectory(directory)) {
            return UNKNOWN;
        }
        long files = 0;
        long bytes = 0;
        try (Stream<Path> all = Files.walk(directory)) {
            for (final Path path : (Iterable<Path>) all::iterator) {
                if (Files.isRegularFile(path) && wanted.test(path)) {
                    files++;
                    bytes += length(path);
                }
            }
        } catch (final IOException | UncheckedIOException ex) {
            // The directory was deleted during the walk, as when a process restarts.
            return UNKNOWN;
        }
        return new DirectoryUse(files, bytes);
    }

    private static long length(final Path file) {
        try {
            return Files.size(file);
        } catch (final IOException ex) {
            return 0;
        }
    }
}
