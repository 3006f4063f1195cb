package io.berth.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.archive.ArchiveMarkFile;
import io.aeron.archive.codecs.CatalogHeaderEncoder;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.node.member.BackupSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class BackupStoreTest {
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    @TempDir private Path dir;

    public static void fill(final SnapshotBackup.Target target) throws IOException {
        final UnsafeBuffer catalog = new UnsafeBuffer(new byte[CatalogHeaderEncoder.BLOCK_LENGTH]);
        new CatalogHeaderEncoder()
                .wrap(catalog, 0)
                .version(ArchiveMarkFile.SEMANTIC_VERSION)
                .length(catalog.capacity())
                .alignment(64);
        target.put(SnapshotBackup.CATALOG, out -> out.write(catalog.byteArray()));
        target.put(SnapshotBackup.RECORDING_LOG, out -> out.write(2));
        target.put(
                BackupManifest.FILE,
                out -> out.write(new BackupManifest("c", 1, 1, 2, "t").toBytes()));
    }

    private BackupSettings settings(final String... pairs) {
        final Properties file = new Properties();
        for (int i = 0; i < pairs.length; i += 2) {
            file.setProperty("berth.backup." + pairs[i], pairs[i + 1]);
        }
        return BackupSettings.read(new ProcessProperties(file, Map.of(), new Properties()), dir);
    }

    @Test
    void shouldKeepTheNewestAndAllThatIsNotItsOwn() throws IOException {
        final BackupSettings settings = settings("keep", "2");
        Files.createDirectories(settings.directory().resolve("node-1-20200101T000000Z.saved"));
        new BackupStore(settings, 11).add(NOON, BackupStoreTest::fill);
        for (int i = 0; i < 4; i++) {
            new BackupStore(settings, 1).add(NOON.plusSeconds(i), BackupStoreTest::fill);
        }

        assertEquals(
                Set.of(
                        "node-1-20200101T000000Z.saved",
                        "node-11-20260301T120000Z",
                        "node-1-20260301T120002Z",
                        "node-1-20260301T120003Z"),
                Set.of(settings.directory().toFile().list()));
    }

    @Test
    void shouldDeleteNoneForOneThatFailed() throws IOException {
        final BackupStore store = new BackupStore(settings("keep", "1"), 0);
        store.add(NOON, BackupStoreTest::fill);

        assertThrows(
                IOException.class,
                () ->
                        store.add(
                                NOON.plusSeconds(1),
                                target -> target.put(SnapshotBackup.CATALOG, out -> {})));

        assertEquals(List.of(NOON), store.times());
    }

    @Test
    void shouldWantTheNextAtTheTimeOfDayThatIsSet() throws IOException {
        final BackupStore store = new BackupStore(settings("interval", "24h", "at", "3:30"), 0);
        store.add(NOON, BackupStoreTest::fill);

        assertTrue(store.covers(Instant.parse("2026-03-02T03:29:59Z")));
        assertFalse(store.covers(Instant.parse("2026-03-02T03:30:00Z")));
    }

    @Test
    void shouldWantNoOlderStateUnlessItsBackupIsFromTheFuture() throws IOException {
        final BackupStore store = new BackupStore(settings("keep", "1"), 0);
        final Instant dayBefore = NOON.minusSeconds(86_400);
        store.add(NOON, BackupStoreTest::fill);

        assertFalse(store.wants(dayBefore, NOON.plusSeconds(60)));
        assertTrue(store.wants(dayBefore, dayBefore));
    }

    @Test
    void shouldReadItsSettings() {
        assertEquals(
                new BackupSettings(21_600, LocalTime.MIDNIGHT, dir.resolve("backups"), 8),
                settings());
        assertEquals(0, settings("interval", "Off").intervalS());
        assertEquals(0, settings("interval", "0s").intervalS());
        assertTrue(
                assertThrows(ConfigurationException.class, () -> settings("at", "3am"))
                        .getMessage()
                        .contains("00:00 to 23:59"));
    }
}
