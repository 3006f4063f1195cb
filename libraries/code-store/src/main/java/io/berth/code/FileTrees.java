package io.berth.code;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Helpers for the directories that hold code. */
public final class FileTrees {
    private static final Pattern OF_TOOLS =
            Pattern.compile(
                    "\\.(git|hg|svn|berth|idea|vscode|DS_Store|mypy_cache|pytest_cache|ruff_cache)|__MACOSX|Thumbs\\.db|\\..*\\.sw[a-p]|\\.[#_].*|#.*#|.*~");

    private FileTrees() {}

    /** Returns whether version control, a local cluster, Python, an editor or a desktop made it. */
    public static boolean isLeftByATool(final Path entry) {
        return OF_TOOLS.matcher(entry.getFileName().toString()).matches();
    }

    /** Deletes a file or a directory tree if it exists. Symbolic links are not followed. */
    public static void delete(final Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (final Path child : list(path)) {
                delete(child);
            }
        }
        Files.deleteIfExists(path);
    }

    /** Creates a directory that sandboxes can read, whatever the process's umask is. */
    public static void createReadable(final Path directory) throws IOException {
        Files.setPosixFilePermissions(
                Files.createDirectory(directory), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Returns the entries of a directory, or an empty list if it does not exist. */
    public static List<Path> list(final Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        } catch (final NoSuchFileException e) {
            return List.of();
        }
    }

    /** Returns the operating system's error text for a failure, without the path. */
    public static String reason(final Throwable failure) {
        if (failure.getCause() instanceof IOException cause) {
            return reason(cause);
        }
        if (!(failure instanceof FileSystemException refusal)) {
            return failure.getMessage() == null ? failure.toString() : failure.getMessage();
        }
        // The JDK reports these three errors by exception class, without a text.
        if (refusal instanceof AccessDeniedException) {
            return "Permission denied";
        }
        if (refusal instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        if (refusal instanceof FileAlreadyExistsException) {
            return "File exists";
        }
        return refusal.getReason() == null ? refusal.toString() : refusal.getReason();
    }

    /** Deletes a temporary directory, unless it is null. */
    public static void discard(final Path scratch) {
        try {
            if (scratch != null) {
                delete(scratch);
            }
        } catch (final IOException ignored) {
            // The leftover directory is harmless among the temporary files.
        }
    }
}
