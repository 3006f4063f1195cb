package io.berth.config;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HeapUseTest {
    private static final int BYTES = 32 << 20;

    @Test
    void shouldCountTheBytesOfAThreadOnceAndKeepThemAfterItEnds() throws Exception {
        final HeapUse use = new HeapUse();
        use.poll(0);
        final long before = use.allocatedBytes();
        final CompletableFuture<byte[]> allocated = new CompletableFuture<>();
        final CompletableFuture<Void> sampled = new CompletableFuture<>();
        final Thread thread =
                new Thread(
                        () -> {
                            allocated.complete(new byte[BYTES]);
                            sampled.join();
                        });
        thread.start();
        try {
            allocated.get(30, SECONDS);
            use.poll(SECONDS.toNanos(1));
            use.poll(SECONDS.toNanos(2));
        } finally {
            sampled.complete(null);
        }
        thread.join(SECONDS.toMillis(30));
        assertFalse(thread.isAlive());

        use.poll(SECONDS.toNanos(3));

        assertEquals(BYTES, use.allocatedBytes() - before, BYTES / 2.0);
    }
}
