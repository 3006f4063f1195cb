package io.berth.code;

import java.io.IOException;
import java.nio.file.Path;

/** A thread-safe source of code. The content it returns always matches the requested digest. */
public interface CodeSource {
    /** Returns a manifest or other document of at most {@link Manifest#MAX_BYTES}. */
    byte[] get(String tenant, String digest) throws IOException;

    /**
     * Downloads an archive or a document to a file, whose content is undefined after a failure.
     *
     * @throws java.nio.file.FileSystemException if the file cannot be written.
     */
    void download(String tenant, String digest, Path file) throws IOException;

    /** Returns the manifest with this digest, after checking that it belongs to the tenant. */
    default Manifest manifest(final String tenant, final String digest) throws IOException {
        final Manifest manifest = Manifest.parse(get(tenant, digest));
        if (!manifest.tenant().equals(tenant)) {
            throw new IOException("its manifest names another tenant");
        }
        return manifest;
    }
}
