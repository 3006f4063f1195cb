package io.berth.worker.process;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.manifest.FunctionRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A worker that closes while a start is downloading its code. */
class CloseDuringStartTest extends RealProcesses {
    private final CompletableFuture<Path> partial = new CompletableFuture<>();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    @Override
    public void download(final String tenant, final String digest, final Path file)
            throws IOException {
        partial.complete(Files.writeString(file, "the first bytes"));
        failure.join();
        throw new IOException("the connection was reset");
    }

    @Test
    void shouldWaitUntilTheStartHasCleanedUp() throws IOException {
        start(FunctionRuntime.PROVIDED, "", "bootstrap", "#!/bin/sh");
        driver.await(partial::isDone);
        final CompletableFuture<Boolean> isFileLeft = new CompletableFuture<>();
        final Thread closer =
                new Thread(
                        () -> {
                            processes.close();
                            isFileLeft.complete(Files.exists(partial.join()));
                        });

        try {
            closer.start();
            driver.await(
                    () -> isFileLeft.isDone() || closer.getState() == Thread.State.TIMED_WAITING);
        } finally {
            failure.complete(null);
        }

        assertFalse(isFileLeft.join());
    }
}
