package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.berth.client.BerthClient;
import io.berth.client.FunctionInfo;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeClientContext;
import io.berth.client.TenantInfo;
import io.berth.client.protocol.EndReason;
import io.berth.events.EventClient;
import io.berth.events.EventState;
import io.berth.node.disk.ArchiveCatalog;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.ClusterBackup;
import io.berth.ops.cluster.ClusterRestore;
import io.berth.ops.cluster.EventRestore;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalKeys;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.harness.Harness;
import io.berth.registry.restore.KeyCheck;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.tls.ClusterTls;
import io.berth.tls.TlsSettings;
import io.berth.transport.FreePorts;
import io.berth.wire.AccessList;
import io.berth.wire.Route;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This version opens the local cluster and the backup that a release has written, and runs their
 * Python function. {@code config/record-release} shows what they contain.
 */
@Tag("long")
class ReleasedClusterTest {
    @TempDir private Path directory;
    private String ingressWithTls;

    @BeforeEach
    void requirePython() {
        Program.require("python3");
    }

    /** A later cluster in this JVM may get the same port. */
    @AfterEach
    void forgetTheAuthority() {
        if (ingressWithTls != null) {
            ClusterTls.use(ingressWithTls, TlsSettings.OFF);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldOpenTheStoredClusterWithItsCodeVersionsAndKeys(final Released release)
            throws IOException {
        try (LocalCluster cluster = unpack(release)) {
            start(cluster);

            // The third deployment is only in the log after the last snapshot.
            assertIsWhole(cluster, release, "third");
            assertEventsAreKept(cluster, release, "before the backup", "after the backup");
            assertCredentialsWork(cluster, release);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldRestoreTheStoredBackupWithItsCodeVersionsAndKeys(final Released release)
            throws IOException {
        final Path backup = directory.resolve("backup");
        release.unzip("backup.zip", backup);
        BERTH.ok("cluster backup --verify", backup);
        try (LocalCluster cluster = unpack(release)) {
            // Only the settings and key files remain, which a backup does not contain.
            IoUtil.delete(cluster.node(0).directory().resolve("data").toFile(), false);
            cluster.eventMembers()
                    .forEach(
                            member ->
                                    IoUtil.delete(
                                            member.directory().resolve("data").toFile(), false));
            final ClusterRestore restore = new ClusterRestore(cluster, line -> {});
            final int epoch = restore.replace(backup, KeyCheck.NONE);
            new EventRestore(backup, EventRestore.Choice.NONE, line -> {}).replace(cluster);
            restore.raise(epoch, Duration.ZERO);
            start(cluster);

            assertIsWhole(cluster, release, "second");
            assertEventsAreKept(cluster, release, "before the backup");
            assertCredentialsWork(cluster, release);
        }
    }

    @Test
    @Tag("release")
    void shouldShortenTheDatagramsOfAnOldClusterThroughABackup() throws IOException {
        final Released release =
                Released.afterFirst().stream()
                        .filter(Released::hasEventStore)
                        .findFirst()
                        .orElseThrow();
        final Path backup = directory.resolve("backup");
        try (LocalCluster cluster = unpack(release)) {
            start(cluster);
            assertFrameLengthAfterBackup(1_408, cluster, backup);
            cluster.stop();

            final ClusterRestore restore = new ClusterRestore(cluster, line -> {});
            final int epoch = restore.replace(backup);
            new EventRestore(backup, EventRestore.Choice.REPLACE, line -> {}).replace(cluster);
            restore.raise(epoch, Duration.ZERO);
            start(cluster);

            assertEventsAreKept(cluster, release, "before the backup", "after the backup");
            assertFrameLengthAfterBackup(1_216, cluster, directory.resolve("second"));
            assertEquals(
                    "all tested paths work",
                    BERTH.run("cluster check-network --dir", cluster.directory()).out().strip());
        }
    }

    private static void assertFrameLengthAfterBackup(
            final int expected, final LocalCluster cluster, final Path backup) throws IOException {
        cluster.awaitEventStore(Harness.LIMIT);
        new ClusterBackup(cluster, line -> {}).take(backup);
        for (final LocalProcess process : List.of(cluster.node(0), cluster.eventMembers().get(0))) {
            assertEquals(
                    expected,
                    ArchiveCatalog.frameLength(process.directory().resolve("data/archive")));
        }
    }

    /**
     * Unpacks the cluster as a copy of one in another directory. A copy gets free ports of its own,
     * while the stored ones may be in use here.
     */
    private LocalCluster unpack(final Released release) throws IOException {
        final Path copy = directory.resolve("copy");
        final Path original = Files.createDirectory(directory.resolve("original"));
        release.unzip("cluster.zip", copy);
        Files.copy(copy.resolve("cluster.properties"), original.resolve("cluster.properties"));
        try (Stream<Path> files = Files.walk(copy)) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
                if (file.toString().endsWith(".properties")) {
                    Files.writeString(
                            file, Files.readString(file).replace("@CLUSTER@", original.toString()));
                }
            }
        }
        final FreePorts ports = new FreePorts();
        final LocalCluster cluster =
                LocalCluster.create(
                        new LocalClusterContext()
                                .directory(copy)
                                .httpPort(ports.next())
                                .nodeProperty("berth.http.address", "127.0.0.1:" + ports.next())
                                .workerProperty("berth.http.address", "127.0.0.1:" + ports.next()));
        if (release.hasMasterKey()) {
            ingressWithTls = cluster.ingress();
            ClusterTls.use(ingressWithTls, ReleasedCredentials.tlsOf(cluster));
        }
        return cluster;
    }

    /** Starts it as {@code berth cluster start} does. */
    private static void start(final LocalCluster cluster) {
        new ClusterStarter(cluster, line -> {})
                .start(cell -> new LocalKeys(cluster).setUp(cell, false));
    }

    private static void assertIsWhole(
            final LocalCluster cluster, final Released release, final String latestWord)
            throws IOException {
        assertEquals(release.servedLevel(), cluster.view(0).featureLevel());
        try (AdminSession operator = AdminSession.connect(cluster.handle())) {
            assertSettingsAreKept(operator);
        }
        try (BerthClient client = BerthClient.connect(cluster.ingress())) {
            assertEquals("\"first hello\"", call(client, "default/greeter:live", "{}"));
            assertEquals("\"second hello\"", call(client, "default/greeter:2", "{}"));
            assertEquals('"' + latestWord + " hello\"", call(client, "default/greeter", "{}"));
        }
        try (BerthClient shop =
                BerthClient.connect(
                        new InvokeClientContext()
                                .ingressEndpoints(cluster.ingress())
                                .keyFile(cluster.directory().resolve("keys/shop.key")))) {
            assertEquals("done", call(shop, "shop/cart", "1000"));
            assertEquals(
                    EndReason.NOT_ALLOWED,
                    shop.invoke("default/hello", new byte[0]).join().reason());
        }
        if (release.hasMasterKey()) {
            assertAdditionsOfLevel4AreKept(cluster);
        }
        if (release.hasServers()) {
            assertAdditionsOfLevel5AreKept(cluster);
        }
        if (release.hasEventStore()) {
            assertDocumentsAreKept(cluster);
        }
        assertEquals(0, cluster.view(0).internalErrors());
    }

    private static void assertCredentialsWork(final LocalCluster cluster, final Released release)
            throws IOException {
        if (release.hasMasterKey()) {
            new ReleasedCredentials(cluster).assertAllWork();
        }
    }

    private static void assertAdditionsOfLevel4AreKept(final LocalCluster cluster)
            throws IOException {
        try (AdminSession operator = AdminSession.connect(cluster.handle())) {
            assertEquals(Duration.ofMinutes(7).toNanos(), operator.policy().outageNs());
            assertEquals(
                    List.of("guests"),
                    operator.listTenants().stream()
                            .filter(TenantInfo::requiresMicroVms)
                            .map(TenantInfo::name)
                            .toList());
        }
        final String sites =
                BERTH.ok("routes list --tenant web --json - --dir", cluster.directory());
        assertEquals(
                List.of("http", "rest", "unknown"),
                new ObjectMapper()
                        .readTree(sites).findValuesAsText("api").stream()
                                .distinct()
                                .sorted()
                                .toList(),
                sites);
        final int port = URI.create(cluster.frontEnds().url(0)).getPort();
        // The front end learns the cluster's hosts together with its access keys.
        eventually(
                "the custom host",
                () ->
                        Http.sendToHost(port, "shop.example.com", "GET /page", "")
                                .contains("layer two"));
        assertFinds(
                Http.exchangeWithHost(port, "manual.web.localhost", "GET /private", ""),
                "(?si)\\AHTTP/1.1 401.*www-authenticate: Bearer");
        assertImageIsKept(cluster);
    }

    private static void assertAdditionsOfLevel5AreKept(final LocalCluster cluster)
            throws IOException {
        final Path home = cluster.directory();
        assertHas(BERTH.ok("invoke web/jar {} --dir", home), "from the jar");
        assertHas(BERTH.ok("invoke web/report {} --tenant-id blue --dir", home), "second blue");
        assertHas(BERTH.ok("schedules list --dir", home), "warm");
        final String url = BERTH.run("functions url greeter --dir", home).exits(0).out().strip();
        final int port = URI.create(cluster.frontEnds().url(0)).getPort();
        assertFinds(
                Http.sendToHost(port, "127.0.0.1", "GET " + URI.create(url).getPath(), ""),
                "(?s)\\A200 .* hello");

        assertFinds(BERTH.ok("servers list --tenant web --dir", home), "model.* drained");
        final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody()
                            .write(exchange.getRequestURI().getPath().getBytes(UTF_8));
                    exchange.close();
                });
        server.start();
        try {
            final String address = "127.0.0.1:" + server.getAddress().getPort();
            BERTH.ok("servers attach web/model", address, "--dir", home);
            assertPage(cluster, "pool", "/passed/through", "/passed/through");
            BERTH.ok("servers detach web/model", address, "--dir", home);
        } finally {
            server.stop(0);
        }
    }

    private static void assertImageIsKept(final LocalCluster cluster) {
        assertFinds(
                BERTH.ok("functions describe web/image --dir", cluster.directory()),
                "image digest +sha256:");
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "the stored image needs x86-64");
        Program.requireAll("bwrap", "busybox");
        try (BerthClient client = BerthClient.connect(cluster.ingress())) {
            assertEquals("\"from the image\"", call(client, "web/image", "{}"));
        }
    }

    private static void assertDocumentsAreKept(final LocalCluster cluster) throws IOException {
        assertPage(cluster, "site", "/pages/7", "layer two");
        assertPage(cluster, "manual", "/page", "layer two");

        BERTH.ok("apps rollback site --tenant web --dir", cluster.directory());

        assertPage(cluster, "site", "/pages/7", "layer one");
    }

    private static void assertPage(
            final LocalCluster cluster, final String site, final String path, final String text)
            throws IOException {
        // A front end may keep a route for a second.
        final long deadlineNs = System.nanoTime() + Harness.LIMIT.toNanos();
        final int port = URI.create(cluster.frontEnds().url(0)).getPort();
        String response;
        do {
            response = Http.sendToHost(port, site + ".web.localhost", "GET " + path, "");
            assertTrue(response.startsWith("200 "), response);
        } while (!response.contains(text) && System.nanoTime() - deadlineNs < 0);
        assertTrue(response.contains(text), response);
    }

    private static void assertEventsAreKept(
            final LocalCluster cluster, final Released release, final String... payloads) {
        if (!release.hasEventStore()) {
            return;
        }
        cluster.awaitEventStore(Harness.LIMIT);
        final EventClient store = new EventClient(cluster.handle(), Harness.LIMIT);
        assertEquals(
                Stream.of(payloads).map(text -> '"' + text + '"').toList(),
                store.list("default", "greeter", EventState.WAITING, "", 10).items().stream()
                        .map(
                                event ->
                                        new String(
                                                store.payload("default", event.id()).orElseThrow(),
                                                UTF_8))
                        .toList());
        assertEquals("hello", store.configs("default", "greeter").get(0).onFailure());
        assertEquals(
                Instant.parse("2199-01-01T00:00:00Z").toEpochMilli(),
                store.schedule("default", "default", "distant").orElseThrow().nextMs());
        assertEquals("stream", store.sources().brokers("default").get(0).name());
        assertEquals(7, store.sources().mappings("default").get(0).mapping().batching().size());
        assertEquals(
                release.hasMasterKey()
                        ? List.of("{\"value\": {\"kind\": [\"order\"]}}")
                        : List.of(),
                store.sources().mappings("default").get(0).mapping().filters());
        final Set<String> metered = new HashSet<>();
        store.usage().read("default", 0, Long.MAX_VALUE, row -> metered.add(row.function()));
        assertTrue(metered.containsAll(List.of("hello", "shared", "late")), metered::toString);

        store.pauseStore(false);
        store.pause("default", "greeter", false);

        eventually(
                "the stored events to run",
                () -> store.status().counts().done() == payloads.length);
    }

    private static void assertSettingsAreKept(final AdminSession operator) {
        assertEquals(
                List.of(
                        "default/greeter",
                        "default/hello",
                        "default/late",
                        "default/shared",
                        "shop/cart"),
                operator.listFunctions().stream()
                        .map(FunctionInfo::settings)
                        .map(function -> function.tenant() + "/" + function.name())
                        .filter(name -> !name.contains(":") && !name.startsWith("web/"))
                        .sorted()
                        .toList());
        assertEquals(5, operator.describeFunction("shop", "cart").settings().reservedConcurrency());
        assertEquals(2, operator.describeFunction("default", "shared").perSandbox());
        assertEquals(
                new Route(1, 2, Route.ALL / 4),
                operator.versions("default", "greeter").find("canary").route());
        assertEquals(512L << 20, operator.policy().storage().snapshotLogBytes());

        final AccessList keys = operator.listKeys().list();
        assertTrue(keys.isRequired());
        assertEquals(
                List.of("former WITHDRAWN", "shop CURRENT"),
                keys.grants().stream()
                        .filter(grant -> List.of("former", "shop").contains(grant.name()))
                        .map(grant -> grant.name() + " " + grant.state())
                        .sorted()
                        .toList());
    }

    private static String call(final BerthClient client, final String name, final String payload) {
        final InvocationResult result = client.invoke(name, payload.getBytes(UTF_8)).join();
        assertTrue(result.isOk(), result::message);
        return result.text();
    }
}
