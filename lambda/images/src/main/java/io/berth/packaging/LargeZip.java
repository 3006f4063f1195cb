package io.berth.packaging;

import io.berth.code.BadCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.zip.ZipFile;

/**
 * Opens a zip whose list of entries could fill the heap. Opening reads that whole list into memory,
 * so this channel stops it once it has read too many bytes or entries.
 */
final class LargeZip implements SeekableByteChannel {
    private static final int ENTRY_SIGNATURE = 0x504B0102;

    private final SeekableByteChannel file;
    private boolean isOpening = true;
    private long listBytes;
    private int entries;
    private int lastFourBytes;

    private LargeZip(final SeekableByteChannel file) {
        this.file = file;
    }

    static ZipFile open(final Path path) throws IOException {
        final LargeZip channel = new LargeZip(Files.newByteChannel(path));
        try {
            final ZipFile zip =
                    ZipFile.builder()
                            .setSeekableByteChannel(channel)
                            .setIgnoreLocalFileHeader(true)
                            .get();
            channel.isOpening = false;
            return zip;
        } catch (final IOException | RuntimeException failed) {
            channel.close();
            throw failed;
        }
    }

    @Override
    public int read(final ByteBuffer into) throws IOException {
        final int start = into.position();
        final int count = file.read(into);
        if (isOpening) {
            for (int i = start; i < into.position(); i++) {
                lastFourBytes = lastFourBytes << 8 | into.get(i) & 0xFF;
                entries += lastFourBytes == ENTRY_SIGNATURE ? 1 : 0;
                listBytes++;
            }
            Archive.checkEntries(entries);
            if (listBytes > Archive.MAX_BYTES) {
                throw new BadCode.TooLarge((Archive.MAX_BYTES >> 20) + " MB in its list of files");
            }
        }
        return count;
    }

    @Override
    public long position() throws IOException {
        return file.position();
    }

    @Override
    public SeekableByteChannel position(final long position) throws IOException {
        file.position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public int write(final ByteBuffer from) {
        throw new NonWritableChannelException();
    }

    @Override
    public SeekableByteChannel truncate(final long size) {
        throw new NonWritableChannelException();
    }

    @Override
    public boolean isOpen() {
        return file.isOpen();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
