package io.berth.node.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.berth.node.TestCluster;
import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.BackupStoreTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Against a server that says what no node would. */
@Timeout(60)
class ControlClientTest {
    @TempDir private Path dir;
    private HttpServer server;
    private ControlClient client;
    private volatile byte[] answer;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(TestCluster.HOST, 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getResponseHeaders().set("Connection", "close");
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody().write(answer);
                    }
                });
        server.start();
        client = new ControlClient(TestCluster.HOST + ":" + server.getAddress().getPort(), null);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static byte[] backupWith(final String segment) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(segment));
            BackupStoreTest.fill(
                    (name, content) -> {
                        zip.putNextEntry(new ZipEntry(name));
                        content.writeTo(zip);
                    });
        }
        return bytes.toByteArray();
    }

    @Test
    void shouldKeepNothingOfABackupThatWasCutOff() throws IOException {
        final byte[] whole = backupWith("archive/1-0.rec");
        final int manifestAt =
                new String(whole, StandardCharsets.ISO_8859_1).indexOf(BackupManifest.FILE);
        for (int length = 0; length < manifestAt + 60; length += 13) {
            answer = Arrays.copyOf(whole, length);
            assertThrows(IOException.class, () -> client.backup(dir));
            assertEquals(0, dir.toFile().list().length);
        }
        answer = whole;
        assertEquals(new BackupManifest("c", 1, 1, 2, "t"), client.backup(dir));
    }

    @Test
    void shouldWriteNothingOutsideTheDirectory() throws IOException {
        answer = backupWith("../beside");

        assertThrows(IOException.class, () -> client.backup(dir.resolve("to")));
        assertFalse(Files.exists(dir.resolve("beside")));
    }

    @Test
    void shouldFailInOrderOnWhatIsNoReport() {
        for (final String text :
                List.of(
                        "",
                        "<html>",
                        "node=\\uZZ",
                        "node=0\nrun=1\ntype.x=1",
                        "node=0\nrun=1\n" + "#".repeat(300_000))) {
            answer = text.getBytes(StandardCharsets.UTF_8);
            assertThrows(IOException.class, client::report);
        }
    }
}
