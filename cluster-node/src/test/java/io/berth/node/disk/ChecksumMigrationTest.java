package io.berth.node.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.node.migration.ChecksumMigration;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Interrupts the migration of the data that releases 0.1 and 0.2 have stored. */
class ChecksumMigrationTest {
    private static final int SECTOR = 512;

    @TempDir private Path dir;
    private final List<String> notes = new ArrayList<>();
    private int copies;

    @ParameterizedTest
    @ValueSource(strings = {"da5fef8", "28feb169"})
    void shouldLoseNothingWhicheverReadIsInterrupted(final String commit) throws IOException {
        final Map<String, ByteBuffer> whole = migrated(commit);
        int halfDone = 0;

        for (int reads = 0; ; reads++) {
            final Path node = unpack(commit);
            if (!isInterruptedAfter(reads, node)) {
                break;
            }
            halfDone += migration(node).isUnfinished() ? 1 : 0;
            assertFinishes(whole, node);
        }

        assertTrue(halfDone > 1, "interruptions between the rewrites: " + halfDone);
    }

    /** A power loss keeps any subset of the sectors that were not synced, or all of them. */
    @ParameterizedTest
    @ValueSource(strings = {"da5fef8", "28feb169"})
    void shouldLoseNothingIfOnlySomeSectorsReachedTheDisk(final String commit) throws IOException {
        final Map<String, ByteBuffer> whole = migrated(commit);

        for (final int every : new int[] {1, 2, 7}) {
            final Path node = unpack(commit);
            final ChecksumMigration begun = migration(node);
            begun.add(() -> {});
            begun.begin();
            for (final Map.Entry<String, ByteBuffer> file : contents(node).entrySet()) {
                final byte[] torn = file.getValue().array();
                for (int at = 0; at + SECTOR <= torn.length; at += every * SECTOR) {
                    whole.get(file.getKey()).get(at, torn, at, SECTOR);
                }
                Files.write(node.resolve(file.getKey()), torn);
            }
            assertFinishes(whole, node);
        }
    }

    private void assertFinishes(final Map<String, ByteBuffer> whole, final Path node)
            throws IOException {
        Recovery.run(node, false, notes::add);

        assertEquals(List.of(), notes);
        assertEquals(whole, contents(node));
        assertFalse(migration(node).isUnfinished());
        new Scrub(node, () -> {}).run();
    }

    private Map<String, ByteBuffer> migrated(final String commit) throws IOException {
        final Path node = unpack(commit);
        final Map<String, ByteBuffer> before = contents(node);
        Recovery.run(node, false, notes::add);
        assertNotEquals(before, contents(node));
        return contents(node);
    }

    private boolean isInterruptedAfter(final int reads, final Path node) throws IOException {
        final AtomicInteger left = new AtomicInteger(reads);
        final RecordingScanner scanner =
                new RecordingScanner(
                        (file, offset, into, length) -> {
                            if (left.getAndDecrement() == 0) {
                                throw new InterruptedIOException();
                            }
                            return RecordingScanner.read(file, offset, into, length);
                        });
        try {
            Recovery.run(node, false, notes::add, scanner);
            return false;
        } catch (final IOException failure) {
            assertTrue(left.get() < 0, failure::toString);
            return true;
        }
    }

    private static ChecksumMigration migration(final Path node) {
        return new ChecksumMigration(node.resolve("archive"));
    }

    /** Returns the recordings and the list of terms, by their paths. */
    private static Map<String, ByteBuffer> contents(final Path node) throws IOException {
        final List<String> names = new ArrayList<>(List.of("cluster/recording.log"));
        Arrays.stream(node.resolve("archive").toFile().list())
                .filter(name -> name.endsWith(".rec"))
                .forEach(name -> names.add("archive/" + name));
        final Map<String, ByteBuffer> contents = new TreeMap<>();
        for (final String name : names) {
            contents.put(name, ByteBuffer.wrap(Files.readAllBytes(node.resolve(name))));
        }
        return contents;
    }

    private Path unpack(final String commit) throws IOException {
        final Path node = dir.resolve("node-" + copies++);
        try (ZipInputStream zip =
                new ZipInputStream(
                        getClass().getResourceAsStream("/released/" + commit + "/cell.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Files.createDirectories(node.resolve(entry.getName()).getParent());
                    Files.copy(zip, node.resolve(entry.getName()));
                }
            }
        }
        return node;
    }
}
