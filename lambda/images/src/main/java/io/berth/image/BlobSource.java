package io.berth.image;

import java.io.IOException;
import java.io.InputStream;

/** An archive or a repository. The message of a failure is a clause with cause and remedy. */
interface BlobSource extends AutoCloseable {
    InputStream open(Blob blob) throws IOException;

    default InputStream openManifest(final Blob manifest) throws IOException {
        return open(manifest);
    }

    /** Returns whether the blob is known to be missing, without a transfer. */
    default boolean lacks(final Blob blob) {
        return false;
    }

    @Override
    default void close() {}
}
