package io.berth.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StallGuardTest {
    @Test
    void shouldEndAResponseThatNobodyReads() throws Exception {
        final HttpServer server =
                HttpServers.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        final CompletableFuture<Long> written = new CompletableFuture<>();
        server.createContext(
                        "/",
                        exchange -> {
                            long bytes = 0;
                            try {
                                exchange.sendResponseHeaders(200, 0);
                                while (bytes < Long.MAX_VALUE) {
                                    exchange.getResponseBody().write(new byte[100_000]);
                                    bytes += 100_000;
                                }
                            } finally {
                                written.complete(bytes);
                            }
                        })
                .getFilters()
                .add(new StallGuard(Duration.ofSeconds(1)));
        server.setExecutor(work -> new Thread(work).start());
        server.start();
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.getAddress().getPort())) {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: h\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertEquals(1_000_000, socket.getInputStream().readNBytes(1_000_000).length);

            assertTrue(written.get(30, TimeUnit.SECONDS) >= 900_000);
        } finally {
            server.stop(0);
        }
    }
}
