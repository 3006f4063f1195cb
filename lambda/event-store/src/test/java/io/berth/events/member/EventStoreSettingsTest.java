package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.node.member.NodeStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventStoreSettingsTest {
    private static final String MEMBER =
            "berth.node.id=0\nberth.cluster.members=0,127.0.0.1:1,127.0.0.1:2,127.0.0.1:3,127.0.0.1:4,127.0.0.1:5\nberth.node.dir=";

    @TempDir private Path home;

    private EventStoreSettings load(final String line) throws IOException {
        final Path node =
                Files.writeString(home.resolve("node.properties"), MEMBER + home.resolve("node"));
        return EventStoreSettings.load(
                Files.writeString(
                        home.resolve("events.properties"),
                        MEMBER
                                + home.resolve("events")
                                + "\nberth.events.node="
                                + node
                                + '\n'
                                + line),
                warning -> {});
    }

    @Test
    void shouldSyncTheLogOfTheMemberButNotThatOfItsNode() throws IOException {
        final EventStoreSettings settings = load("berth.backup.keep=5");
        assertEquals(
                List.of(1, 5, 0),
                List.of(
                        settings.member().fileSyncLevel(),
                        settings.member().backup().keep(),
                        settings.node().fileSyncLevel()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "berth.file.sync.level=0",
                "berth.log.term=4m",
                "berth.profile=low-latency",
                "berth.events.node=absent"
            })
    void shouldNameASettingThatWouldBreakAPromise(final String line) {
        final NodeStartException refusal = assertThrows(NodeStartException.class, () -> load(line));
        assertTrue(refusal.getMessage().startsWith(line), refusal.getMessage());
    }
}
