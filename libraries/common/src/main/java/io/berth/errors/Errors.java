package io.berth.errors;

import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;

/** Turns exceptions into one-line messages. */
public final class Errors {
    private Errors() {}

    /** Returns the cause in one line, even if the exception's message is only a file name. */
    public static String reason(final Throwable failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "it exists already";
        }
        if (failure instanceof DirectoryNotEmptyException) {
            return failure.getMessage() + " is not empty";
        }
        if (failure instanceof CharacterCodingException) {
            return "it is not text in UTF-8";
        }
        final String message = failure.getMessage();
        if (message == null || message.isBlank()) {
            return failure.getClass().getSimpleName();
        }
        return message.lines().findFirst().orElse(message).strip();
    }

    /** Returns the exception with which a future has failed. */
    public static Throwable causeOf(final Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /** Returns the message for something that an installation of only the balancer cannot do. */
    public static String needsPlatform(final String what) {
        return what
                + " needs the Lambda platform: install the package 'berth' instead of 'berth-balancer'";
    }
}
