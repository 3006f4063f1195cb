package io.berth.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * File operations that are durable when they return. Content is always synced before it is renamed
 * into place, so a power loss leaves either the old file or the complete new one.
 */
public final class DurableFiles {
    private static final int CHUNK = 64 << 10;

    private DurableFiles() {}

    /** Writes lines of UTF-8, as {@link #write(Path, byte[])} does. */
    public static void write(final Path file, final List<String> lines) throws IOException {
        write(
                file,
                lines.stream()
                        .map(line -> line + '\n')
                        .collect(Collectors.joining())
                        .getBytes(UTF_8));
    }

    /**
     * Creates or replaces a file, keeping its owner, its permissions and any symbolic link to it. A
     * file that cannot be replaced, such as a bind mount or a file in a read-only directory, is
     * overwritten in place.
     */
    public static void write(final Path file, final byte[] content) throws IOException {
        final boolean exists = Files.exists(file);
        final Path target = exists ? file.toRealPath() : file;
        if (exists && !Files.isWritable(target)) {
            throw new AccessDeniedException(file.toString());
        }
        final Path draft =
                target.resolveSibling(
                        ".%s.%x.new"
                                .formatted(
                                        target.getFileName(),
                                        ThreadLocalRandom.current().nextInt()));
        try {
            if (exists && !copyAttributes(target, draft)) {
                overwrite(target, content);
                return;
            }
            Files.write(draft, content);
            try {
                rename(draft, target);
            } catch (final FileSystemException failure) {
                if (!exists || !Files.exists(draft) || DiskFaults.isFull(failure)) {
                    throw failure;
                }
                overwrite(target, content);
            }
        } catch (final IOException failure) {
            if (failure instanceof FileSystemException ofDraft && DiskFaults.isFull(failure)) {
                throw new FileSystemException(file.toString(), null, ofDraft.getReason());
            }
            throw DiskFaults.naming(file, failure);
        } finally {
            if (Files.exists(draft)) {
                Files.delete(draft);
            }
        }
    }

    /** Overwrites in place, growing the file first so that a full disk leaves it unchanged. */
    private static void overwrite(final Path file, final byte[] content) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            final int shared = (int) Math.min(channel.size(), content.length);
            try {
                writeAt(channel, ByteBuffer.wrap(content).position(shared), 0);
            } catch (final IOException failure) {
                channel.truncate(shared);
                throw failure;
            }
            writeAt(channel, ByteBuffer.wrap(content, 0, shared), 0);
            channel.truncate(content.length);
            force(channel, file);
        }
    }

    /**
     * Rewrites a byte range with its current content. After a failed sync, Linux keeps the pages
     * cached but marks them clean, so the next sync covers them only after a rewrite.
     *
     * @param to the exclusive end, which may lie beyond the end of the file.
     */
    public static void rewrite(final Path file, final long from, final long to) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            final ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
            long at = from;
            while (at < to
                    && channel.read(chunk.clear().limit((int) Math.min(CHUNK, to - at)), at) > 0) {
                writeAt(channel, chunk.flip(), at);
                at += chunk.limit();
            }
        } catch (final IOException failure) {
            throw DiskFaults.naming(file, failure);
        }
    }

    /** Writes the buffer's remaining bytes; {@code offset} is the file position of its index 0. */
    private static void writeAt(
            final FileChannel channel, final ByteBuffer bytes, final long offset)
            throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes, offset + bytes.position());
        }
    }

    /** Copies the file with its attributes. Returns false if that cannot preserve the owner. */
    private static boolean copyAttributes(final Path original, final Path draft)
            throws IOException {
        if (!Files.isRegularFile(original) || !Files.isWritable(original.getParent())) {
            return false;
        }
        Files.copy(original, draft, StandardCopyOption.COPY_ATTRIBUTES);
        return Files.getOwner(draft).equals(Files.getOwner(original));
    }

    /** Syncs a file or a whole directory tree, and then renames it atomically. */
    public static void rename(final Path from, final Path to) throws IOException {
        syncTree(from);
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncName(to);
        if (!parent(from).equals(parent(to))) {
            syncName(from);
        }
    }

    /** Deletes a file if it exists. */
    public static void delete(final Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncName(file);
        }
    }

    /** Creates a directory and its missing parents. */
    public static Path createDirectories(final Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(parent(directory));
            syncName(Files.createDirectories(directory));
        }
        return directory;
    }

    /**
     * Syncs the content of a file, or the entries of a directory.
     *
     * @throws SyncFailedException if the write failed. A second sync may then succeed without
     *     writing anything; see {@link #rewrite}.
     */
    public static void sync(final Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            force(channel, path);
        }
    }

    private static void force(final FileChannel channel, final Path path) throws IOException {
        try {
            channel.force(true);
        } catch (final ClosedChannelException interrupted) {
            throw interrupted;
        } catch (final IOException failure) {
            final IOException named =
                    new SyncFailedException(
                            path + " could not be written to the disk: " + failure.getMessage());
            named.initCause(failure);
            throw named;
        }
    }

    /** Syncs the directory entry of a file that was created, renamed or deleted. */
    public static void syncName(final Path path) throws IOException {
        // A directory that allows writing but not listing cannot be opened.
        if (Files.isReadable(parent(path))) {
            sync(parent(path));
        }
    }

    /** Syncs a file, or a directory with all its content. Symbolic links are not followed. */
    public static void syncTree(final Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> children = Files.list(path)) {
                for (final Path child : children.toList()) {
                    syncTree(child);
                }
            }
            sync(path);
        } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            sync(path);
        }
    }

    private static Path parent(final Path path) {
        return path.toAbsolutePath().getParent();
    }
}
