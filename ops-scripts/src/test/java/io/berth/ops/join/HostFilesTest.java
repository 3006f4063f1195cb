package io.berth.ops.join;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.UserError;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class HostFilesTest {
    @Test
    void shouldRefuseANodeWhoseDirectoryWouldBeInMemory() {
        final Path inMemory = Path.of("/dev/shm/berth-absent/node");

        assertHas(
                assertThrows(UserError.class, () -> HostFiles.requireDisk(inMemory)).getMessage(),
                inMemory + " is in memory",
                "mount a disk");
        assertDoesNotThrow(() -> HostFiles.requireDisk(Path.of("/usr/berth-absent/node")));
    }
}
