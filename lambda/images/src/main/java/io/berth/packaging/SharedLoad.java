package io.berth.packaging;

import io.berth.code.BadCode;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Lets concurrent users of a cache share the result of one load. */
final class SharedLoad {
    private SharedLoad() {}

    /** Completes the future with the work's result, or runs {@code undo} and fails the future. */
    static <T> void fill(
            final CompletableFuture<T> result, final Callable<T> work, final Runnable undo) {
        try {
            result.complete(work.call());
        } catch (final Exception | Error e) {
            undo.run();
            result.completeExceptionally(e);
        }
    }

    static <T> T await(final CompletableFuture<T> result) throws IOException {
        try {
            return result.join();
        } catch (final CompletionException e) {
            final Throwable cause = e.getCause();
            final boolean isLine =
                    cause instanceof BadCode
                            || cause instanceof IOException
                                    && !(cause instanceof FileSystemException);
            throw new IOException(
                    isLine ? cause.getMessage() : "its code can't be unpacked: " + cause, cause);
        }
    }
}
