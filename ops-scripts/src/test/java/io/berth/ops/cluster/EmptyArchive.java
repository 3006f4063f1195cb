package io.berth.ops.cluster;

import io.aeron.archive.ArchiveMarkFile;
import io.aeron.archive.codecs.CatalogHeaderEncoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;

/** The least that counts as an archive: a catalog without recordings. */
final class EmptyArchive {
    private EmptyArchive() {}

    static void createIn(final Path nodeDir) throws IOException {
        final UnsafeBuffer catalog = new UnsafeBuffer(new byte[CatalogHeaderEncoder.BLOCK_LENGTH]);
        new CatalogHeaderEncoder()
                .wrap(catalog, 0)
                .version(ArchiveMarkFile.SEMANTIC_VERSION)
                .length(catalog.capacity())
                .alignment(64);
        Files.write(
                Files.createDirectories(nodeDir.resolve("archive")).resolve("archive.catalog"),
                catalog.byteArray());
    }
}
