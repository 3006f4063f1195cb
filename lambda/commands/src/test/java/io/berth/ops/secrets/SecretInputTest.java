package io.berth.ops.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.UserError;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecretInputTest {
    private static String read(final String text) {
        return SecretInput.valueOf(text.getBytes(UTF_8), false);
    }

    @Test
    void shouldRemoveWhatShellsAndEditorsAddToALine() {
        for (final String text : List.of(" pä ", " pä \n", "\uFEFF pä \r\n\r\n", " pä \r")) {
            assertEquals(" pä ", read(text));
            assertEquals(text, SecretInput.valueOf(text.getBytes(UTF_8), true));
        }
        assertEquals("pä", SecretInput.valueOf("\uFEFFpä\r\n".getBytes(UTF_16LE), false));
    }

    @Test
    void shouldKeepTheLastLineEndingOfSeveralLines() {
        assertEquals("a\nb\n", read("a\r\nb\r\n"));
    }

    @Test
    void shouldRefuseEmptyBinaryAndOversizedValues() {
        final String largest = "a".repeat(64 << 10);
        assertEquals(largest, read(largest + "\n"));
        for (final String text : List.of("", "\r\n", "abcdefgh\0", largest + "a")) {
            assertThrows(UserError.class, () -> read(text));
        }
        assertThrows(UserError.class, () -> SecretInput.valueOf("pä".getBytes(ISO_8859_1), false));
    }
}
