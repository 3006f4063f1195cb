package io.berth.code;

import java.io.IOException;
import java.nio.file.Path;

/** Where code can be had. What it gives has the digest that was asked for. Any thread. */
public interface CodeSource {
    /** A document of at most {@link Manifest#MAX_BYTES}. */
    byte[] get(String tenant, String digest) throws IOException;

    /**
     * Writes an archive or a document to a file, which is of no use after a failure.
     *
     * @throws java.nio.file.FileSystemException if the file cannot be written.
     */
    void download(String tenant, String digest, Path file) throws IOException;

    /** The manifest that the code of a function names. */
    default Manifest manifest(final String tenant, final String digest) throws IOException {
        final Manifest manifest = Manifest.parse(get(tenant, digest));
        if (!manifest.tenant().equals(tenant)) {
            throw new IOException("its manifest names another tenant");
        }
        return manifest;
    }
}
