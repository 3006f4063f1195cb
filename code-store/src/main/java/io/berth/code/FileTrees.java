package io.berth.code;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Directories that hold code. */
public final class FileTrees {
    private FileTrees() {}

    /** Deletes a file, or a directory with all in it, if it is there. Follows no link. */
    public static void delete(final Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (final Path child : list(path)) {
                delete(child);
            }
        }
        Files.deleteIfExists(path);
    }

    /** What is in a directory; nothing where there is none. */
    public static List<Path> list(final Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        } catch (final NoSuchFileException e) {
            return List.of();
        }
    }

    /** The cause of a failure in the words of the operating system, without a path. */
    public static String reason(final Throwable failure) {
        if (failure.getCause() instanceof IOException cause) {
            return reason(cause);
        }
        if (!(failure instanceof FileSystemException refusal)) {
            return failure.getMessage() == null ? failure.toString() : failure.getMessage();
        }
        // For these three the JDK has a class in place of a text.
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
}
