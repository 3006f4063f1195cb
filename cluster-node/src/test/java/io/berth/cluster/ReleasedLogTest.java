package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.snapshot.MessageHeaderDecoder;
import io.berth.schemas.snapshot.SnapshotHeaderDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Replays the log of a real cell that a release has run, and requires the snapshots of that cell,
 * byte for byte. They contain the digests. A difference means that a decision or the format of a
 * snapshot has changed without asking for its {@link FeatureLevel}.
 */
@Timeout(60)
class ReleasedLogTest {
    private static final int LOG_RECORDING = 0;
    private static final int AERON_SCHEMA = io.aeron.cluster.codecs.MessageHeaderDecoder.SCHEMA_ID;

    private static MediaDriver driver;
    private static Aeron aeron;

    /** The records of the stored snapshots, by their log positions. */
    private final SortedMap<Long, List<byte[]>> snapshots = new TreeMap<>();

    private StoredRecording log;

    @BeforeAll
    static void startAeron(@TempDir final Path dir) {
        driver =
                MediaDriver.launch(
                        new MediaDriver.Context()
                                .aeronDirectoryName(dir.resolve("driver").toString())
                                .threadingMode(ThreadingMode.SHARED)
                                .dirDeleteOnShutdown(true));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
    }

    @AfterAll
    static void stopAeron() {
        CloseHelper.quietCloseAll(aeron, driver);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/releases.csv")
    void shouldMakeTheStoredSnapshotsFromTheStoredLog(
            final String release, final String commit, final int level) throws IOException {
        read(commit);
        final ReplayedService service = new ReplayedService(aeron, log).start();

        assertMakes(snapshots, service);
        assertEquals(level, service.featureLevel());

        // Every stored cell creates this function after its last snapshot.
        assertFalse(namesLateFunction(service.snapshot()));
        assertTrue(namesLateFunction(service.replayTo(Long.MAX_VALUE).snapshot()));
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/releases.csv")
    void shouldLoadEachStoredSnapshotUnchangedAndContinueAsFromTheWholeLog(
            final String release, final String commit, final int level) throws IOException {
        read(commit);
        final List<byte[]> atTheEnd =
                new ReplayedService(aeron, log).start().replayTo(Long.MAX_VALUE).snapshot();

        snapshots.forEach(
                (position, records) -> {
                    final ReplayedService service =
                            new ReplayedService(aeron, log).startFrom(records, position);
                    assertEquals(level, service.featureLevel());
                    assertMakes(snapshots.tailMap(position), service);
                    assertSameRecords(
                            atTheEnd, service.replayTo(Long.MAX_VALUE).snapshot(), "the end");
                });
    }

    private static void assertMakes(
            final SortedMap<Long, List<byte[]>> expected, final ReplayedService service) {
        expected.forEach(
                (position, records) ->
                        assertSameRecords(
                                records,
                                service.replayTo(position).snapshot(),
                                "position " + position));
    }

    private static void assertSameRecords(
            final List<byte[]> expected, final List<byte[]> actual, final String where) {
        for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
            assertArrayEquals(expected.get(i), actual.get(i), "record " + i + " at " + where);
        }
        assertEquals(expected.size(), actual.size(), "the number of records at " + where);
    }

    private static boolean namesLateFunction(final List<byte[]> snapshot) {
        return snapshot.stream()
                .anyMatch(
                        record -> new String(record, StandardCharsets.ISO_8859_1).contains("late"));
    }

    private void read(final String commit) throws IOException {
        final SortedMap<Integer, StoredRecording> recordings =
                StoredRecording.allIn("/released/" + commit + "/cell.zip");
        log = recordings.remove(LOG_RECORDING);
        recordings.values().forEach(this::keepIfSnapshotOfTheService);
        assertFalse(snapshots.isEmpty(), "the stored cell has no snapshot");
    }

    /** Aeron's own records are left out, and its consensus module's snapshots have no others. */
    private void keepIfSnapshotOfTheService(final StoredRecording recording) {
        final List<byte[]> records = new ArrayList<>();
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        recording.read(
                (buffer, length, end) -> {
                    if (header.wrap(buffer, 0).schemaId() != AERON_SCHEMA) {
                        records.add(ReplayedService.copy(buffer, 0, length));
                    }
                });
        for (final byte[] record : records) {
            final UnsafeBuffer buffer = new UnsafeBuffer(record);
            if (header.wrap(buffer, 0).schemaId() == SnapshotHeaderDecoder.SCHEMA_ID
                    && header.templateId() == SnapshotHeaderDecoder.TEMPLATE_ID) {
                snapshots.put(
                        new SnapshotHeaderDecoder()
                                .wrapAndApplyHeader(buffer, 0, header)
                                .logPosition(),
                        records);
            }
        }
    }
}
