package io.berth.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class HttpHeadsTest {
    @Test
    void shouldEncodeEachHeadLikeAStringAndKeepNoLargeBuilder() {
        for (final String value : List.of("x".repeat(100_000), "ü", "€ \uD83D\uDE00", "")) {
            final String line = "Name: " + value + "\r\n";
            assertArrayEquals(
                    (line + "\r\n").getBytes(ISO_8859_1),
                    HttpHeads.end(HttpHeads.begin().append(line)));
        }
        assertTrue(HttpHeads.begin().capacity() < 100_000);
    }
}
