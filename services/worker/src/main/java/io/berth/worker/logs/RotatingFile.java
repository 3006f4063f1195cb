package io.berth.worker.logs;

import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/**
 * A file of bounded size and the one before it. It is open only while it is written, so it may be
 * moved or deleted at any time. One thread at a time.
 */
final class RotatingFile {
    private final Path path;
    private final Path predecessor;
    private final long maxBytes;
    private final Runnable makeRoom;

    /**
     * @param makeRoom run before there is one more file.
     */
    RotatingFile(final Path path, final long maxBytes, final Runnable makeRoom) {
        this.path = path;
        this.maxBytes = maxBytes;
        this.makeRoom = makeRoom;
        predecessor = path.resolveSibling(path.getFileName() + ".1");
    }

    /** Logs are open to their group, so that an operator can admit a log collector. */
    static void createDirectory(final Path directory) throws IOException {
        PrivateFiles.createDirectory(directory, "rwxr-x---");
    }

    long maxBytes() {
        return maxBytes;
    }

    void append(final byte[] lines, final int length) throws IOException {
        if (Files.exists(path) && Files.size(path) + length >= maxBytes) {
            Files.move(path, predecessor, StandardCopyOption.REPLACE_EXISTING);
        }
        if (!Files.exists(path)) {
            createDirectory(path.toAbsolutePath().getParent());
            makeRoom.run();
            PrivateFiles.createFile(path, "rw-r-----");
        }
        // No channel, which an interrupt of the function would close.
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(Math.max(0, file.length() - 1));
            final int last = file.read();
            if (last >= 0 && last != '\n') {
                file.write('\n'); // as after a full disk
            }
            file.write(lines, 0, length);
        }
    }

    /** The newer one first; to be closed. */
    List<LinesBackwards> read() throws IOException {
        final List<LinesBackwards> files = new ArrayList<>();
        for (final Path one : List.of(path, predecessor)) {
            try {
                files.add(new LinesBackwards(one));
            } catch (final IOException problem) {
                if (Files.exists(one)) {
                    CloseHelper.quietCloseAll(files);
                    throw problem;
                }
            }
        }
        return files;
    }
}
