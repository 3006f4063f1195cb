package io.berth.image;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** The files of a directory or of a tar archive, by their relative names. */
interface ArchiveFiles extends AutoCloseable {
    /** Returns the length of a regular file, or -1 if there is none. */
    long length(String name);

    /** Opens a file that has a length. */
    InputStream open(String name) throws IOException;

    @Override
    default void close() {}

    /** An OCI layout, or an archive that was unpacked. */
    record Directory(Path root) implements ArchiveFiles {
        @Override
        public long length(final String name) {
            try {
                final Path file = root.resolve(name).normalize();
                return file.startsWith(root) && Files.isRegularFile(file) ? Files.size(file) : -1;
            } catch (final IOException | InvalidPathException missing) {
                return -1;
            }
        }

        @Override
        public InputStream open(final String name) throws IOException {
            return Files.newInputStream(root.resolve(name).normalize());
        }
    }
}
