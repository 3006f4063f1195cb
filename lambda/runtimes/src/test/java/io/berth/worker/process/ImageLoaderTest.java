package io.berth.worker.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.control.ControlJson;
import io.berth.requests.ImageRequest;
import io.berth.requests.ImageRequest.Progress;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ImageLoaderTest {
    private final AtomicInteger loads = new AtomicInteger();
    private final CompletableFuture<Void> disk = new CompletableFuture<>();
    private final ImageLoader loader =
            new ImageLoader(
                    image -> {
                        final int attempt = loads.incrementAndGet();
                        disk.join();
                        if (attempt == 1) {
                            throw new IOException("the disk is full");
                        }
                    });

    private Progress ask() throws IOException {
        return ControlJson.read(
                loader.answer(
                                ControlJson.write(
                                        new ImageRequest("shop", "0".repeat(64), List.of())))
                        .join(),
                Progress.class);
    }

    private String awaitFailure() throws IOException {
        final Progress progress = ask();
        return progress.finished() ? progress.failure() : awaitFailure();
    }

    @Test
    void shouldShareOneLoadAndRetryAfterReportingItsFailure() throws IOException {
        assertEquals(Progress.RUNNING, ask());
        disk.complete(null);
        assertEquals("the disk is full", awaitFailure());
        assertEquals("", awaitFailure());
        assertEquals(2, loads.get());
    }
}
