package io.berth.code;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/**
 * A file output stream that throws only {@link FileSystemException}, so that callers can tell a
 * full disk from a failure of the node or archive being read.
 */
public final class LocalFile extends OutputStream {
    private final Path file;
    private final OutputStream out;

    public LocalFile(final Path file, final OpenOption... options) throws IOException {
        this.file = file;
        out = Files.newOutputStream(file, options);
    }

    @Override
    public void write(final int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int count) throws IOException {
        try {
            out.write(bytes, offset, count);
        } catch (final IOException failure) {
            throw new FileSystemException(file.toString(), null, FileTrees.reason(failure));
        }
    }

    @Override
    public void close() throws IOException {
        try {
            out.close();
        } catch (final IOException failure) {
            throw new FileSystemException(file.toString(), null, FileTrees.reason(failure));
        }
    }
}
