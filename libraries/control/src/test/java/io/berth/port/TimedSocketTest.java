package io.berth.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TimedSocketTest {
    @Test
    void shouldEndAResponseThatNobodyReads() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(server.getInetAddress(), server.getLocalPort());
                TimedSocket served = new TimedSocket(server.accept(), Duration.ofSeconds(1))) {
            served.onRequestRead();
            final OutputStream out = served.guard(served.socket().getOutputStream());
            final CompletableFuture<Long> written = CompletableFuture.supplyAsync(() -> flood(out));

            assertEquals(1_000_000, client.getInputStream().readNBytes(1_000_000).length);

            assertTrue(
                    Await.until(
                            Duration.ofSeconds(30),
                            () -> {
                                served.closeIfLateOrLeft();
                                return written.isDone();
                            }));
            assertTrue(written.join() >= 900_000);
        }
    }

    private static long flood(final OutputStream out) {
        for (long bytes = 0; ; bytes += 100_000) {
            try {
                out.write(new byte[100_000]);
            } catch (final IOException closed) {
                return bytes;
            }
        }
    }
}
