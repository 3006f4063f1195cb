package io.berth.events.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.FileTrees;
import io.berth.events.state.Keys;
import io.berth.events.state.MemoryStore;
import io.berth.events.state.SortedStore;
import io.berth.node.disk.DamageException;
import io.berth.node.storage.Checkpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateFilesTest {
    private static final byte[] TABLES = "peifxh".getBytes(UTF_8);

    @TempDir static Path library;
    @TempDir private Path nodeDir;

    @BeforeAll
    static void loadLibrary() throws IOException {
        RocksStore.loadLibrary(library);
    }

    @Test
    void shouldBehaveLikeASortedMapAndOpenEachCheckpointAsItWas() throws IOException {
        final Random random = new Random(1);
        final MemoryStore model = new MemoryStore();
        final Map<Long, MemoryStore> saved = new TreeMap<>();
        try (StateFiles files = new StateFiles(nodeDir, StateFiles.EMPTY)) {
            for (long position = 1; position <= 600; position++) {
                final Map<byte[], byte[]> changes = changes(random, position);
                model.write(changes);
                files.store().write(changes);
                if (position % 200 == 0) {
                    assertSame(model, files.store());
                    files.checkpoint(position);
                    saved.put(position, model.copy());
                }
            }
        }
        for (final Map.Entry<Long, MemoryStore> checkpoint : saved.entrySet()) {
            try (StateFiles files = new StateFiles(nodeDir, checkpoint.getKey())) {
                assertSame(checkpoint.getValue(), files.store());
            }
        }
        Checkpoints.scrub(nodeDir, () -> {});
    }

    /** Writes each payload once, as the state machine does. */
    private static Map<byte[], byte[]> changes(final Random random, final long position) {
        final Map<byte[], byte[]> changes = new LinkedHashMap<>();
        for (final byte table : TABLES) {
            final byte[] value = new byte[random.nextInt(600)];
            random.nextBytes(value);
            changes.put(
                    Keys.with(
                            new byte[] {table},
                            table == SortedStore.PAYLOADS ? position : random.nextInt(300)),
                    value);
            changes.put(Keys.with(new byte[] {table}, random.nextInt((int) position)), null);
        }
        return changes;
    }

    private static void assertSame(final SortedStore expected, final SortedStore actual) {
        for (final byte table : TABLES) {
            final byte[] from = Keys.with(new byte[] {table}, 20);
            final byte[] to = Keys.with(new byte[] {table}, 250);
            for (final int limit : List.of(0, 3, 1_000)) {
                assertArrayEquals(
                        expected.keys(from, to, limit).toArray(),
                        actual.keys(from, to, limit).toArray());
            }
            for (int i = 0; i <= 600; i++) {
                assertArrayEquals(
                        expected.get(Keys.with(new byte[] {table}, i)),
                        actual.get(Keys.with(new byte[] {table}, i)));
            }
        }
    }

    private Path checkpointedFile(final String part) throws IOException {
        try (StateFiles files = new StateFiles(nodeDir, StateFiles.EMPTY)) {
            files.store()
                    .write(Map.of(Keys.payload(1), new byte[4_000], Keys.event(1), new byte[100]));
            files.checkpoint(7);
        }
        return FileTrees.list(Checkpoints.at(nodeDir, 7)).stream()
                .filter(file -> file.getFileName().toString().contains(part))
                .findFirst()
                .orElseThrow();
    }

    private static void flipBit(final Path file) throws IOException {
        final byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CHECKSUMS", "MANIFEST", "CURRENT", ".sst", ".blob"})
    void shouldFindAFlippedBitOrAMissingFile(final String part) throws IOException {
        final Path file = checkpointedFile(part);
        flipBit(file);
        assertTrue(
                assertThrows(DamageException.class, () -> Checkpoints.scrub(nodeDir, () -> {}))
                        .getMessage()
                        .startsWith(file.toString()));
        Files.delete(file);
        assertThrows(DamageException.class, () -> new StateFiles(nodeDir, 7));
    }

    @Test
    void shouldReportADamagedPayloadWhenItIsRead() throws IOException {
        flipBit(checkpointedFile(".blob"));
        try (StateFiles files = new StateFiles(nodeDir, 7)) {
            assertTrue(
                    assertThrows(StoreFailure.class, () -> files.store().get(Keys.payload(1)))
                            .isDamage());
        }
    }
}
