package io.berth.ops.layers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LayerInputTest {
    @TempDir private Path dir;
    private final List<String> notes = new ArrayList<>();

    @Test
    void shouldReadEveryFormOfAName() {
        assertEquals("default/a", LayerArgument.parse("a", null).title());
        assertEquals("shop/a:3", LayerArgument.parse("shop/a:3", null).title());
        assertEquals(
                "shop/a:3",
                LayerArgument.parse("arn:aws:lambda:us-east-1:000000000000:layer:a:3", "shop")
                        .title());
        for (final String wrong :
                List.of("./layer", "/tmp/layer", "layer/", "layer.zip", "a:x", "")) {
            assertThrows(UserError.class, () -> LayerArgument.parse(wrong, null), wrong);
        }
        assertThrows(UserError.class, () -> LayerArgument.parse("shop/a", "bank"));
    }

    @Test
    void shouldPackADirectoryOrTakeAZipAndWarnOfAMissingLevel() throws IOException {
        Files.writeString(Files.createDirectory(dir.resolve("python")).resolve("a.py"), "x = 1");
        final Path zip;
        try (LayerFiles packed = new LayerFiles(dir, notes::add);
                LayerFiles zipped = new LayerFiles(packed.archive().file(), notes::add);
                LayerFiles inner = new LayerFiles(dir.resolve("python"), notes::add)) {
            zip = packed.archive().file();
            assertEquals(List.of("python/a.py"), zipped.archive().names());
            assertEquals(Optional.empty(), LayerFiles.warning(packed.archive()));
            assertTrue(LayerFiles.warning(inner.archive()).orElseThrow().contains("/opt/a.py"));
        }
        assertFalse(Files.exists(zip));
    }

    @Test
    void shouldRefuseWhatIsNoLayer() throws IOException {
        final Path venv =
                Files.writeString(
                        Files.createDirectory(dir.resolve("python")).resolve("pyvenv.cfg"), "x");

        assertTrue(refusal(dir).contains("pip install --target"));
        assertTrue(refusal(venv).contains("not a valid zip"));
        assertTrue(refusal(dir.resolve("missing")).endsWith("no such file or directory"));
    }

    private static String refusal(final Path path) {
        return assertThrows(UserError.class, () -> new LayerFiles(path, line -> {})).getMessage();
    }

    @Test
    void shouldLeaveOutAnIgnoredSecret() throws IOException {
        Files.writeString(dir.resolve(".gitignore"), ".env");
        Files.createFile(dir.resolve(".env"));
        try (LayerFiles packed = new LayerFiles(dir, notes::add)) {
            assertEquals(List.of(".gitignore"), packed.archive().names());
        }
        assertEquals(1, notes.size());
    }
}
