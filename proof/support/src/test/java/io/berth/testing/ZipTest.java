package io.berth.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

class ZipTest {
    @Test
    void shouldGiveTheSameBytesAtAnyTime() throws IOException {
        final byte[] bytes = Zip.of("b.py", "text").add("a.py", "").bytes();

        assertArrayEquals(bytes, Zip.of("b.py", "text").add("a.py", "").bytes());
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            final ZipEntry first = zip.getNextEntry();
            assertEquals("b.py", first.getName());
            assertEquals(0, first.getTime());
            assertEquals("text", new String(zip.readAllBytes(), UTF_8));
        }
    }
}
