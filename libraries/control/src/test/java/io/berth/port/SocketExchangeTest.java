package io.berth.port;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SocketExchangeTest {
    private static final String REQUEST =
            "POST /code/get?tenant=a%20b HTTP/1.1\r\nBerth-Key: none\r\nContent-Length: 4\r\n\r\nbody";
    private static final List<String> PIECES =
            List.of(
                    "",
                    "\r",
                    "\n",
                    "\r\n",
                    ":",
                    " ",
                    "%",
                    "-",
                    "\0",
                    "\u0085",
                    "9".repeat(20),
                    "x".repeat(40_000),
                    "Content-Length: 1\r\n",
                    "Transfer-Encoding: chunked\r\n");

    /** Returns the body, which must have exactly the stated length. */
    private static String read(final String request) throws IOException {
        try (TimedSocket socket = new TimedSocket(new Socket())) {
            final SocketExchange exchange =
                    new SocketExchange(
                            socket,
                            new ByteArrayInputStream(request.getBytes(ISO_8859_1)),
                            OutputStream.nullOutputStream(),
                            null);
            final byte[] body = exchange.getRequestBody().readAllBytes();
            assertEquals(
                    Long.parseLong(
                            Objects.toString(
                                    exchange.getRequestHeaders().getFirst("Content-Length"), "0")),
                    body.length,
                    request);
            return new String(body, ISO_8859_1);
        }
    }

    @Test
    void shouldReadOneWholeRequestAndNoMore() throws IOException {
        assertEquals("body", read(REQUEST + REQUEST));
        for (int length = 0; length < REQUEST.length(); length++) {
            final String truncated = REQUEST.substring(0, length);
            assertThrows(IOException.class, () -> read(truncated), truncated);
        }
    }

    @Test
    void shouldReadOrRefuseEveryMutatedRequest() {
        final Random random = new Random(1);
        int refused = 0;
        for (int round = 0; round < 5_000; round++) {
            final StringBuilder request = new StringBuilder(REQUEST);
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                final int at = random.nextInt(request.length());
                request.replace(
                        at,
                        at + random.nextInt(3),
                        random.nextBoolean()
                                ? PIECES.get(random.nextInt(PIECES.size()))
                                : Character.toString(random.nextInt(256)));
            }
            try {
                read(request.toString());
            } catch (final IOException malformed) {
                refused++;
            }
        }
        assertTrue(refused > 500 && refused < 4_500, "refused " + refused);
    }
}
