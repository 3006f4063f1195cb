package io.berth.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.config.ConfigurationException;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RelaySocketTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 200})
    void shouldCarryARequestAtAPrivateFileWithAPathOfAnyLength(final int length)
            throws IOException {
        final Path file =
                Files.createDirectory(directory.resolve("d".repeat(length)))
                        .resolve("relay.socket");
        final HostRequest request = new HostRequest(directory.resolve("a b"), "build", "", true);

        try (ServerSocketChannel server = RelaySocket.listen(file);
                RelaySocket client = RelaySocket.connect(file);
                RelaySocket relay = new RelaySocket(server.accept())) {
            request.sendTo(client);

            assertEquals(request, HostRequest.of(relay.receive()));
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
    }

    @Test
    void shouldReplaceTheFileOfADeadRelayButNotOfALiveOne() throws IOException {
        final Path file = directory.resolve("relay.socket");
        RelaySocket.listen(file).close();

        try (ServerSocketChannel ignored = RelaySocket.listen(file)) {
            assertEquals(
                    "another worker uses it",
                    assertThrows(IOException.class, () -> RelaySocket.listen(file)).getMessage());
        }
    }

    @Test
    void shouldKeepAnotherFileThatTheSettingNamesByMistake() throws IOException {
        final Path file = Files.writeString(directory.resolve("worker.key"), "key");

        assertThrows(IOException.class, () -> RelaySocket.listen(file));
        assertEquals("key", Files.readString(file));
    }

    @Test
    void shouldReportThatTheOtherSideHasGone() throws IOException {
        final Path file = directory.resolve("relay.socket");
        try (ServerSocketChannel server = RelaySocket.listen(file);
                RelaySocket client = RelaySocket.connect(file)) {
            server.accept().close();

            client.send(RelaySocket.STOP);

            assertEquals(List.of(RelaySocket.CLOSED), client.receive());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "berth.relay.socket=off"})
    void shouldNameNoSocketUnlessTheSettingsDo(final String line) throws IOException {
        assertNull(RelaySocket.namedIn(Files.writeString(directory.resolve("settings"), line)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "False", "none", "0", "unix:///run/relay.socket"})
    void shouldRefuseAValueThatIsNotMeantAsAPath(final String value) throws IOException {
        final Path settings =
                Files.writeString(directory.resolve("settings"), "berth.relay.socket=" + value);

        assertEquals(
                "berth.relay.socket="
                        + value
                        + " is not allowed: expected off, or the path of a socket file",
                assertThrows(ConfigurationException.class, () -> RelaySocket.namedIn(settings))
                        .getMessage());
    }
}
