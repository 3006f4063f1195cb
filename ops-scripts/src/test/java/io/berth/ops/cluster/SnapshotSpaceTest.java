package io.berth.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.Failure;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotSpaceTest {
    private static final long MIB = 1 << 20;
    private static final String DIRECTORY = Path.of("cell", "node-0").toString();

    @Test
    void shouldRefuseASnapshotThatTheDiskOfItsNodesCannotHold() {
        final Failure refusal =
                assertThrows(
                        Failure.class,
                        () -> SnapshotSpace.check(List.of(0, 2), DIRECTORY, 30 * MIB, 31 * MIB));

        assertEquals(
                "no snapshot taken: the disk of node 0, node 2 has 30 MiB free, a snapshot needs"
                        + " 31 MiB: free up space on the disk of "
                        + DIRECTORY,
                refusal.getMessage());
    }

    @Test
    void shouldTakeASnapshotThatFits() {
        assertDoesNotThrow(() -> SnapshotSpace.check(List.of(1), DIRECTORY, 30 * MIB, 30 * MIB));
    }
}
