package io.berth.code;

import java.io.IOException;
import java.nio.file.Path;

/** A thread-safe source of code. The content it returns always matches the requested digest. */
public interface CodeSource {
    /** Returns a manifest or other document of at most {@link StoredDocument#MAX_BYTES}. */
    byte[] get(String tenant, String digest) throws IOException;

    /**
     * Downloads an archive or a document to a file, whose content is undefined after a failure.
     *
     * @throws java.nio.file.FileSystemException if the file cannot be written.
     */
    void download(String tenant, String digest, Path file) throws IOException;
}
