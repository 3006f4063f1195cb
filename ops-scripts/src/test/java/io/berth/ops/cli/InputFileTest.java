package io.berth.ops.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.UserError;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputFileTest {
    @TempDir private Path directory;

    @Test
    void shouldReadWhatIsWithinTheLimit() throws IOException {
        final Path file = Files.write(directory.resolve("f"), new byte[] {1, 2, 3});

        assertArrayEquals(new byte[] {1, 2, 3}, InputFile.read(file, 3, "a payload"));
    }

    @Test
    void shouldNameTheLengthOfAFileThatIsLargerThanTheMemory() throws IOException {
        final Path file = directory.resolve("f");
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(1L << 40);
        }

        assertEquals(
                "a payload has at most 65536 bytes; " + file + " has 1099511627776",
                assertThrows(UserError.class, () -> InputFile.read(file, 65_536, "a payload"))
                        .getMessage());
    }

    @Test
    void shouldSayThatAFileIsMissing() {
        final Path file = directory.resolve("f");

        assertTrue(
                assertThrows(UserError.class, () -> InputFile.read(file, 1, "a payload"))
                        .getMessage()
                        .startsWith("cannot read " + file + ": "));
    }
}
