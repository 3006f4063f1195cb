package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.FunctionInfo;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeClientContext;
import io.berth.client.protocol.EndReason;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.cluster.ClusterRestore;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalKeys;
import io.berth.transport.FreePorts;
import io.berth.wire.AccessList;
import io.berth.wire.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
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

    @BeforeEach
    void requirePython() {
        Installed.program("python3");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldOpenTheStoredClusterWithItsCodeVersionsAndKeys(final Released release)
            throws IOException {
        try (LocalCluster cluster = unpack(release)) {
            start(cluster);

            // The third deployment is only in the log after the last snapshot.
            assertIsWhole(cluster, release, "third");
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldRestoreTheStoredBackupWithItsCodeVersionsAndKeys(final Released release)
            throws IOException {
        final Path backup = directory.resolve("backup");
        release.unzip("backup.zip", backup);
        try (LocalCluster cluster = unpack(release)) {
            // Only the settings and key files remain, which a backup does not contain.
            IoUtil.delete(cluster.node(0).directory().resolve("data").toFile(), false);
            final ClusterRestore restore = new ClusterRestore(cluster, line -> {});
            restore.raise(restore.replace(backup), Duration.ZERO);
            start(cluster);

            assertIsWhole(cluster, release, "second");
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
        return LocalCluster.create(
                new LocalClusterContext()
                        .directory(copy)
                        .httpPort(ports.next())
                        .nodeProperty("berth.http.address", "127.0.0.1:" + ports.next())
                        .workerProperty("berth.http.address", "127.0.0.1:" + ports.next()));
    }

    /** Starts it as {@code berth cluster start} does. */
    private static void start(final LocalCluster cluster) {
        new ClusterStarter(cluster, line -> {})
                .start(cell -> new LocalKeys(cluster).setUp(cell, false));
    }

    private static void assertIsWhole(
            final LocalCluster cluster, final Released release, final String latestWord) {
        assertEquals(release.level(), cluster.view(0).featureLevel());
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
        assertEquals(0, cluster.view(0).internalErrors());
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
                        .filter(name -> !name.contains(":"))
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
