package io.berth.ops.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvFileTest {
    @TempDir private Path dir;

    private Map<String, String> read(final String text, final Charset charset) throws IOException {
        return EnvFile.read(Files.writeString(dir.resolve("env"), text, charset));
    }

    @Test
    void shouldReadWhatPeopleAndEditorsWrite() throws IOException {
        final String text =
                """
                # settings
                export A = \u00e9 b  # why

                B=x=y#z $HOME
                C="one\\n\\"two\\" # three" # why
                D='c:\\new
                 line'
                E=first
                E= # none
                """;
        final Map<String, String> expected =
                Map.of(
                        "A",
                        "\u00e9 b",
                        "B",
                        "x=y#z $HOME",
                        "C",
                        "one\n\"two\" # three",
                        "D",
                        "c:\\new\n line",
                        "E",
                        "");

        assertEquals(expected, read(text, StandardCharsets.UTF_8));
        assertEquals(
                expected, read("\uFEFF" + text.replace("\n", "\r\n"), StandardCharsets.UTF_16LE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "secret",
                "B: secret",
                "1B=secret",
                "B=\"secret\nC=1",
                "B='a'secret",
                "B=\u201csecret\u201d"
            })
    void shouldNameTheWrongLineButNotItsValue(final String wrong) {
        final String line =
                assertThrows(UserError.class, () -> read("A=1\n" + wrong, StandardCharsets.UTF_8))
                        .getMessage();

        assertTrue(line.contains("line 2: ") && !line.contains("secret"), line);
    }
}
