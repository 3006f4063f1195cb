package io.berth.worker.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Zip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandlerClassTest {
    @Test
    void shouldMissAClassOnlyWhereNoFileAndNoJarCanHaveIt(@TempDir final Path code)
            throws IOException {
        Files.createFile(Files.createDirectory(code.resolve("a")).resolve("Plain.class"));
        final Path jar = Files.createDirectory(code.resolve("lib")).resolve("app.jar");
        Zip.of("a/Packed.class", "").writeTo(jar);
        assertFalse(HandlerClass.isMissing(code, "a.Plain"));
        assertFalse(HandlerClass.isMissing(code, "a.Packed"));
        assertTrue(HandlerClass.isMissing(code, "a.Other"));
        Files.writeString(code.resolve("unreadable.jar"), "text");
        assertFalse(HandlerClass.isMissing(code, "a.Other"));
    }
}
