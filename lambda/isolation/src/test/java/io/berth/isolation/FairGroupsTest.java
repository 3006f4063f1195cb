package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.isolation.FairGroups.Seat;
import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FairGroupsTest {
    @TempDir Path root;
    private final Map<Path, Long> weightsMb = new HashMap<>();
    private FairGroups groups;

    @BeforeEach
    void open() {
        groups = new FairGroups(root, (group, bytes) -> weightsMb.put(group, bytes >> 20));
    }

    static GuestSpec spec(final String tenant, final String function, final int memoryMb) {
        return new GuestSpec(
                List.of(), Map.of(), Path.of("/"), List.of(), memoryMb, tenant, function);
    }

    @Test
    void shouldNestByTenantAndFunctionWithoutTheirNames() throws IOException {
        final Seat first = groups.take(spec("../a", "f/../..", 128));
        assertEquals(root.resolve("tenant-1/function-2"), first.directory());
        assertEquals(first.directory(), groups.take(spec("../a", "f/../..", 128)).directory());
        assertEquals(
                root.resolve("tenant-1/function-3"),
                groups.take(spec("../a", "g", 128)).directory());
        assertEquals(
                root.resolve("tenant-4/function-5"), groups.take(spec("b", "g", 128)).directory());
    }

    @Test
    void shouldWeighAFunctionByItsLargestGuestAndRemoveItWithItsLast() throws IOException {
        final Seat large = groups.take(spec("a", "f", 1_024));
        final Seat small = groups.take(spec("a", "f", 128));
        assertEquals(Map.of(small.directory(), 1_024L), weightsMb);
        groups.leave(large);
        groups.leave(large);
        assertEquals(Map.of(small.directory(), 128L), weightsMb);
        assertTrue(Files.isDirectory(small.directory()));
        groups.leave(small);
        assertEquals(List.of(), KernelFiles.list(root));
        assertNotEquals(small.directory(), groups.take(spec("a", "f", 128)).directory());
    }

    @Test
    void shouldGiveAReservedSeatOnlyToAGuestThatBelongsThere() throws IOException {
        final Seat first = groups.reserve();
        assertTrue(groups.claim(first, spec("a", "f", 128)));
        final Seat second = groups.reserve();
        assertFalse(groups.claim(second, spec("a", "f", 128)), "that function has a group");
        assertFalse(groups.claim(second, spec("b", "g", 128)), "the tenant's group is in use");
        assertTrue(groups.claim(second, spec("a", "g", 128)));
        assertEquals(second.directory(), groups.take(spec("a", "g", 128)).directory());

        groups.leave(groups.take(spec("b", "f", 128)));
        final Seat ofC = groups.take(spec("c", "f", 128));
        final Seat third = groups.reserve();
        groups.leave(ofC);
        assertTrue(groups.claim(third, spec("d", "f", 128)), "tenant c has left its group");
        assertNotEquals(
                third.directory().getParent(),
                groups.take(spec("c", "f", 128)).directory().getParent());
    }

    @Test
    void shouldLeaveNothingIfTheKernelRefuses() {
        groups =
                new FairGroups(
                        root,
                        (group, bytes) -> {
                            throw new IOException("refused");
                        });
        assertThrows(IOException.class, () -> groups.take(spec("a", "f", 128)));
        assertEquals(List.of(), KernelFiles.list(root));
    }

    @Test
    void shouldNeverRemoveAGroupThatAStartHasJustBeenGiven() throws Exception {
        final Callable<Void> startsAndEnds =
                () -> {
                    for (int i = 0; i < 200; i++) {
                        final Seat seat = groups.take(spec("a", "f" + i % 2, 128));
                        Files.delete(Files.createTempDirectory(seat.directory(), "guest"));
                        groups.leave(seat);
                    }
                    return null;
                };
        final ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            for (final Future<Void> done :
                    threads.invokeAll(Collections.nCopies(3, startsAndEnds))) {
                done.get();
            }
        } finally {
            threads.shutdown();
        }
        assertEquals(List.of(), KernelFiles.list(root));
    }
}
