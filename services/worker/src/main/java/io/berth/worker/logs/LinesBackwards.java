package io.berth.worker.logs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** The lines that a file had when it was opened, the last one first. One thread. */
public final class LinesBackwards implements AutoCloseable {
    private static final int BLOCK_BYTES = 8 << 10;
    private static final int BEGINNING_BYTES = 32;

    private final RandomAccessFile file;
    private final byte[] block = new byte[BLOCK_BYTES];
    private long blockStart;
    private int blockLength;

    /** Of the next line, without its line feed. */
    private long end;

    public LinesBackwards(final Path path) throws IOException {
        file = new RandomAccessFile(path.toFile(), "r");
        end = file.length();
        blockStart = end;
    }

    /**
     * @return null: there are no more. Of a line that is longer than any of ours, its beginning.
     */
    public String next() throws IOException {
        if (end <= 0) {
            return null;
        }
        long start = end;
        while (start > 0 && byteAt(start - 1) != '\n') {
            start--;
        }
        final int length = (int) Math.min(end - start, 4L * LineFormat.MAX_TEXT_BYTES);
        end = start - 1;
        if (start + length <= blockStart + blockLength) {
            return new String(block, (int) (start - blockStart), length, StandardCharsets.UTF_8);
        }
        final byte[] line = new byte[length];
        file.seek(start);
        file.readFully(line);
        return new String(line, StandardCharsets.UTF_8);
    }

    /** Returns the first bytes of the file, which are enough for the time of its first line. */
    public String beginning() throws IOException {
        final byte[] bytes = new byte[(int) Math.min(file.length(), BEGINNING_BYTES)];
        file.seek(0);
        file.readFully(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private byte byteAt(final long position) throws IOException {
        if (position < blockStart) {
            blockLength = (int) Math.min(BLOCK_BYTES, blockStart);
            blockStart -= blockLength;
            file.seek(blockStart);
            file.readFully(block, 0, blockLength);
        }
        return block[(int) (position - blockStart)];
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
