package io.berth.registry.backup;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.authority.MasterKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups in a bucket on loopback, which archives objects and cuts downloads. */
class S3ObjectsTest {
    private final Map<String, Stored> objects = new ConcurrentHashMap<>();
    private final AtomicInteger downloadsToCut = new AtomicInteger();
    private HttpServer server;
    private MasterKey master;
    private BackupRepository repository;
    private Instant time = Instant.parse("2030-01-31T06:00:00Z");
    private long sentBytes;

    private record Stored(
            byte[] content, String storageClass, Instant modified, boolean isReadable) {}

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/bucket", this::serve);
        server.start();
        master = MasterKey.generate();
        repository =
                new BackupRepository(
                        new BackupLocation(
                                "s3://bucket",
                                "http://127.0.0.1:" + server.getAddress().getPort(),
                                "us-east-1"),
                        new BackupLocation.Login("dummy", "dummy"),
                        master);
    }

    @AfterEach
    void stop() {
        repository.close();
        server.stop(0);
    }

    private void serve(final HttpExchange exchange) throws IOException {
        try (exchange) {
            final String key = exchange.getRequestURI().getPath().replaceFirst("/bucket/?", "");
            if (exchange.getRequestMethod().equals("PUT")) {
                objects.put(
                        key,
                        new Stored(
                                exchange.getRequestBody().readAllBytes(),
                                "STANDARD",
                                Instant.now(),
                                true));
                exchange.sendResponseHeaders(200, -1);
            } else if (exchange.getRequestMethod().equals("DELETE")) {
                objects.remove(key);
                exchange.sendResponseHeaders(204, -1);
            } else if (key.isEmpty()) {
                respond(
                        exchange,
                        200,
                        listing(
                                exchange.getRequestURI()
                                        .getQuery()
                                        .replaceFirst(".*prefix=([^&]*).*", "$1")));
            } else if (objects.get(key).isReadable) {
                final byte[] content = objects.get(key).content;
                exchange.sendResponseHeaders(200, content.length);
                exchange.getResponseBody()
                        .write(
                                content,
                                0,
                                content.length / (downloadsToCut.getAndDecrement() > 0 ? 2 : 1));
                exchange.getResponseBody().flush();
            } else {
                respond(exchange, 403, "<Error><Code>InvalidObjectState</Code></Error>");
            }
        }
    }

    private String listing(final String prefix) {
        final StringBuilder text = new StringBuilder("<ListBucketResult>");
        objects.forEach(
                (key, object) -> {
                    if (key.startsWith(prefix)) {
                        text.append(
                                "<Contents><Key>%s</Key><Size>%s</Size><StorageClass>%s</StorageClass><LastModified>%s</LastModified></Contents>"
                                        .formatted(
                                                key,
                                                object.content.length,
                                                object.storageClass,
                                                object.modified));
                    }
                });
        return text + "</ListBucketResult>";
    }

    private static void respond(final HttpExchange exchange, final int status, final String body)
            throws IOException {
        exchange.sendResponseHeaders(status, body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
    }

    private void movePieces(
            final String storageClass, final int ageDays, final boolean isReadable) {
        final Instant modified = Instant.now().minus(Duration.ofDays(ageDays));
        objects.replaceAll(
                (key, object) ->
                        key.startsWith("pieces/")
                                ? new Stored(object.content, storageClass, modified, isReadable)
                                : object);
    }

    private String send(final String state) throws IOException {
        final BackupUpload upload = new BackupUpload(repository);
        upload.put("state", out -> out.write(state.getBytes(UTF_8)));
        sentBytes = upload.sentBytes();
        time = time.plusSeconds(1);
        return upload.complete(time, new BackupIndex.Origin("", false, "off", ""));
    }

    private String stateOf(final String name) throws IOException {
        final ByteArrayOutputStream state = new ByteArrayOutputStream();
        repository.copy(name, (file, content) -> content.writeTo(state));
        return state.toString(UTF_8);
    }

    @ParameterizedTest
    @CsvSource({
        "GLACIER, 1, false",
        "DEEP_ARCHIVE, 1, false",
        "INTELLIGENT_TIERING, 90, false",
        "INTELLIGENT_TIERING, 30, true",
        "GLACIER_IR, 90, true",
        "STANDARD_IA, 90, true"
    })
    void shouldSendAPieceAgainOnlyIfItMayBeArchived(
            final String storageClass, final int ageDays, final boolean isReadable)
            throws IOException {
        send("state");
        movePieces(storageClass, ageDays, isReadable);

        assertEquals("state", stateOf(send("state")));
        assertEquals(isReadable ? 0 : 5, sentBytes);
    }

    @Test
    void shouldNameAnArchivedPieceAndDeleteItWithItsBackup() throws IOException {
        final String first = send("one");
        movePieces("GLACIER", 1, false);

        assertHas(
                assertThrows(IOException.class, () -> stateOf(first)).getMessage(),
                "has archived pieces/",
                "restore the objects");
        repository.prune(send("two"), 1, Set.of(master.id()));
        assertEquals(2, objects.size());
    }

    @Test
    void shouldRetryACutDownloadAndNeverCallItDamaged() throws IOException {
        final String name = send("state");

        downloadsToCut.set(2);
        assertEquals("state", stateOf(name));

        downloadsToCut.set(Integer.MAX_VALUE);
        assertHas(
                assertThrows(IOException.class, () -> stateOf(name)).getMessage(),
                "cannot be reached");
    }

    @ParameterizedTest
    @CsvSource({
        "eu-west-1, amazonaws.com",
        "us-gov-west-1, amazonaws.com",
        "xx-future-9, amazonaws.com",
        "cn-north-1, amazonaws.com.cn",
        "cn-northwest-1, amazonaws.com.cn"
    })
    void shouldDeriveTheEndpointFromTheRegionsPartition(final String region, final String domain) {
        assertEquals(
                "https://s3." + region + '.' + domain,
                S3Objects.endpointOf(new BackupLocation("s3://bucket", "", region)).toString());
    }
}
