package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays the log that {@link StoreRecorder} wrote with a release. A difference means that the
 * format or a decision has changed without a feature level, so that members of the two versions
 * would disagree.
 */
class ReleasedStoreTest {
    private static final HexFormat HEX = HexFormat.of();

    static List<String> commits() throws IOException {
        try (InputStream in = ReleasedStoreTest.class.getResourceAsStream("/releases.csv")) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(", "))
                    .filter(words -> Integer.parseInt(words[2]) >= StoredFormat.FIRST_LEVEL)
                    .map(words -> words[1])
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("commits")
    void shouldReachTheOutcomesDigestsAndRowsOfTheRelease(final String commit) throws IOException {
        final MemoryStore store = new MemoryStore();
        EventMachine machine = new EventMachine(store);
        int checkpoints = 0;
        for (final String line : linesOf(commit)) {
            final String[] words = line.split("\t");
            if (words[0].equals("entry")) {
                final LogEntry entry = decode(words[1]);
                assertEquals(words[2], machine.apply(entry).toString(), entry::toString);
                assertEquals(
                        Long.parseLong(words[3]),
                        machine.view().header().digest(),
                        entry::toString);
            } else {
                assertArrayEquals(words, StoreRecorder.describe(store).split("\t"));
                machine = new EventMachine(store);
                checkpoints++;
            }
        }
        assertEquals(3, checkpoints);
    }

    @ParameterizedTest
    @MethodSource("commits")
    void shouldEncodeEveryCommandAsTheReleaseDid(final String commit) throws IOException {
        final Set<Class<?>> commands = new HashSet<>();
        for (final String line : linesOf(commit)) {
            if (line.startsWith("entry")) {
                final String bytes = line.split("\t")[1];
                final LogEntry entry = decode(bytes);
                assertEquals(bytes, HEX.formatHex(entry.toBytes()), entry::toString);
                entry.commands().forEach(command -> commands.add(command.getClass()));
            }
        }
        assertTrue(commands.size() >= 24, () -> "the log has only " + commands);
    }

    private static LogEntry decode(final String hex) {
        return LogEntry.read(HEX.parseHex(hex));
    }

    private static List<String> linesOf(final String commit) throws IOException {
        try (InputStream in =
                new GZIPInputStream(
                        ReleasedStoreTest.class.getResourceAsStream(
                                "/released/" + commit + "/store.txt.gz"))) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }
}
