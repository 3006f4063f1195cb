package io.berth.storage;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Creates files and directories that other users cannot read, whatever the umask is. A private
 * directory also protects the files that libraries such as Aeron and RocksDB create in it.
 */
public final class PrivateFiles {
    private static final String MODE = "unix:mode";
    private static final int STICKY = 01000;
    private static final int OTHERS = 07;
    private static final int GROUP = 070;

    private PrivateFiles() {}

    /** Creates a directory with mode 700 and its parents with mode 755, unless they exist. */
    public static Path createDirectory(final Path directory) throws IOException {
        return createDirectory(directory, "rwx------");
    }

    /** Like {@link #createDirectory(Path)}, with at most these permissions for the directory. */
    public static Path createDirectory(final Path directory, final String permissions)
            throws IOException {
        if (!Files.isDirectory(directory)) {
            final Path parent = directory.toAbsolutePath().getParent();
            if (!Files.exists(parent)) {
                Files.createDirectories(parent, mode(parent, "rwxr-xr-x"));
            }
            Files.createDirectories(directory, mode(directory, permissions));
        }
        return directory;
    }

    /** Creates an empty file with at most these permissions, unless it exists. */
    public static Path createFile(final Path file, final String permissions) throws IOException {
        try {
            return Files.createFile(file, mode(file, permissions));
        } catch (final FileAlreadyExistsException exists) {
            return file;
        }
    }

    /** Removes the access of all users but the directory's owner and group. */
    public static void closeToOthers(final Path directory) throws IOException {
        revoke(directory, OTHERS);
    }

    /** Removes the access of all users but the directory's owner. */
    public static void closeToGroupAndOthers(final Path directory) throws IOException {
        revoke(directory, GROUP | OTHERS);
    }

    private static void revoke(final Path directory, final int bits) throws IOException {
        final int mode = hasModes(directory) ? (int) Files.getAttribute(directory, MODE) : 0;
        if ((mode & bits) == 0) {
            return;
        }
        if ((mode & STICKY) != 0) {
            throw new FileSystemException(directory.toString(), null, "the directory is shared");
        }
        Files.setAttribute(directory, MODE, mode & ~bits);
    }

    private static FileAttribute<?>[] mode(final Path path, final String permissions) {
        return hasModes(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean hasModes(final Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
