package io.berth.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Locale;

/** Distinguishes a full disk from a failing one, and adds the file and remedy to messages. */
public final class DiskFaults {
    private DiskFaults() {}

    /** Whether a write failed for lack of space. Java exposes only the text of the errno. */
    public static boolean isFull(final IOException failure) {
        final String text =
                String.valueOf(
                                failure instanceof FileSystemException named
                                        ? named.getReason()
                                        : failure.getMessage())
                        .toLowerCase(Locale.ROOT);
        return text.contains("no space left") || text.contains("quota exceeded");
    }

    /** Returns an exception that names the file, which the JDK omits for read and write errors. */
    public static IOException naming(final Path file, final IOException failure) {
        if (failure.getClass() != IOException.class) {
            return failure;
        }
        final IOException named =
                new FileSystemException(file.toString(), null, failure.getMessage());
        named.initCause(failure);
        return named;
    }

    /** Returns the file, the cause and the remedy in one line. */
    public static String describe(final IOException failure) {
        if (failure instanceof AccessDeniedException denied) {
            return denied.getFile() + ": Permission denied; check its owner and permissions";
        }
        final boolean hasCause =
                failure instanceof FileSystemException named
                        ? named.getReason() != null
                        : failure.getMessage() != null;
        return (hasCause ? failure.getMessage() : failure.toString())
                + (isFull(failure) ? "; make room on that disk" : "; check the file and its disk");
    }
}
