package io.berth.packaging;

import io.berth.code.BadCode;
import io.berth.code.LocalFile;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;

/**
 * An image's layer on a worker's disk: a list of its entries, and its files under numbers. No name
 * from the layer becomes a path here. Every {@link ImageRoot} with the layer links to these files.
 */
record UnpackedLayer(Path directory, int entries) {
    private static final int FILES_PER_DIRECTORY = 1_000;
    private static final int ANY_EXECUTES = 0b001_001_001;

    /** Receives an entry, and the file that has its content if it has any. */
    interface Visitor {
        void visit(LayerEntry entry, Path content) throws IOException;
    }

    /**
     * Creates the directory. An owner's key can store any description of a layer, so its sizes are
     * enforced here.
     *
     * @return the size of the list of entries.
     */
    long write(final ImageLayer layer, final InputStream stored) throws IOException {
        Files.createDirectory(directory);
        final byte[] buffer = new byte[64 << 10];
        try (DataOutputStream list =
                new DataOutputStream(new BufferedOutputStream(new LocalFile(list())))) {
            final LayerReader.Sizes found =
                    LayerReader.read(
                            layer.digest(),
                            stored,
                            (entry, header, sizes, content) -> {
                                requireDescribed(
                                        layer,
                                        sizes.entries() <= entries
                                                && sizes.unpackedBytes() <= layer.unpackedBytes());
                                entry.writeTo(list);
                                final int index = sizes.entries() - 1;
                                if (index % FILES_PER_DIRECTORY == 0) {
                                    Files.createDirectory(file(index).getParent());
                                }
                                if (entry.kind() == LayerEntry.Kind.FILE) {
                                    writeFile(file(index), header, content, buffer);
                                }
                            });
            requireDescribed(layer, found.entries() == entries);
        }
        return Files.size(list());
    }

    private static void requireDescribed(final ImageLayer layer, final boolean holds) {
        if (!holds) {
            throw new BadCode(
                    "the image's layer %.12s differs from its description: deploy the image again"
                            .formatted(layer.digest()));
        }
    }

    /**
     * Keeps only the right to execute, since the sandbox's user owns no file and may gain no
     * rights.
     */
    private static void writeFile(
            final Path file,
            final TarArchiveEntry header,
            final InputStream content,
            final byte[] buffer)
            throws IOException {
        try (OutputStream out = new LocalFile(file)) {
            for (int count = content.readNBytes(buffer, 0, buffer.length);
                    count > 0;
                    count = content.readNBytes(buffer, 0, buffer.length)) {
                out.write(buffer, 0, count);
            }
        }
        Files.setPosixFilePermissions(
                file,
                PosixFilePermissions.fromString(
                        (header.getMode() & ANY_EXECUTES) == 0 ? "rw-r--r--" : "rwxr-xr-x"));
        Files.setLastModifiedTime(file, header.getLastModifiedTime());
    }

    void forEach(final Visitor visitor) throws IOException {
        try (DataInputStream list =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(list())))) {
            for (int index = 0; index < entries; index++) {
                visitor.visit(LayerEntry.readFrom(list), file(index));
            }
        }
    }

    private Path list() {
        return directory.resolve("entries");
    }

    private Path file(final int index) {
        return directory.resolve(index / FILES_PER_DIRECTORY + "/" + index);
    }
}
