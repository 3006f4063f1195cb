package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.cluster.OldPeers;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.placement.state.FeatureLevel;
import io.berth.testing.Program;
import java.lang.reflect.InvocationTargetException;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes, workers and clients of a release work with those of this version. */
@Tag("long")
@Tag("concurrent")
class ReleasedPeersTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    @TempDir private Path directory;

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#peers")
    void shouldServeReleasedAndCurrentPeersFromCurrentNodes(final Released release)
            throws Exception {
        assertEveryClientWorksWithEveryWorker(
                release, new LocalClusterContext().nodes(1), FeatureLevel.NEWEST);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#peers")
    void shouldServeReleasedAndCurrentPeersFromReleasedNodes(final Released release)
            throws Exception {
        assertEveryClientWorksWithEveryWorker(
                release, release.runNodes(new LocalClusterContext().nodes(1)), release.level());
    }

    private void assertEveryClientWorksWithEveryWorker(
            final Released release, final LocalClusterContext nodes, final int level)
            throws Exception {
        try (MixedFleet mixed = new MixedFleet(release, nodes.directory(directory))) {
            assertEquals(level, mixed.fleet.local().view(0).featureLevel());
            mixed.runEachClient(PeerScenarios.SyntheticFunctions.class);
            mixed.assertSound();

            Program.require("python3");
            mixed.deployPython();
            mixed.runEachClient(PeerScenarios.PythonFunction.class);
            mixed.assertSound();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#refused")
    void shouldRefuseTheWorkersClientsAndToolsOfAnOlderRelease(final Released release)
            throws Exception {
        try (LocalCluster cluster =
                LocalCluster.create(
                        release.runWorkers(new LocalClusterContext().nodes(1).workers(1)))) {
            final LocalProcess node = cluster.node(0);
            cluster.start(node);
            cluster.awaitLeader(DEADLINE);
            try (AdminSession operator = AdminSession.connect(cluster.handle(), DEADLINE);
                    URLClassLoader released = release.load(node.directory())) {
                operator.createFunction(FunctionSettings.defaults(TENANT, "echo"));

                cluster.start(cluster.worker(0));
                assertTrue(cluster.worker(0).awaitExit(DEADLINE));
                assertHas(messageOfCall(released, cluster.ingress(), "echo"), "NOT_RUN");
                assertHas(failureOfStatus(released, cluster.ingress()), "UNSUPPORTED_VERSION");

                assertEquals(List.of(), operator.listWorkers());
                assertEquals(0, operator.status().clients());
            }
            for (final String peer : List.of("worker", "client", "tool")) {
                assertHas(
                        Files.readString(node.logFile()),
                        "refused a "
                                + peer
                                + " at 127.0.0.1 that is older than release 0.5: "
                                + OldPeers.UPGRADE_STEP);
            }
        }
    }

    private static String failureOfStatus(final ClassLoader released, final String ingress)
            throws Exception {
        final Class<?> type = released.loadClass("io.berth.client.AdminClient");
        try (AutoCloseable tool =
                (AutoCloseable)
                        type.getMethod("connect", String.class, Duration.class)
                                .invoke(null, ingress, DEADLINE)) {
            return assertThrows(
                            InvocationTargetException.class,
                            () -> type.getMethod("status").invoke(tool))
                    .getCause()
                    .getMessage();
        }
    }

    /** One call of a synthetic function by the released client, in this process. */
    static void callWithReleasedClient(
            final Released release, final TestCluster fleet, final String function)
            throws Exception {
        try (URLClassLoader released = release.load(fleet.local().node(0).directory())) {
            assertEquals("RAN(NONE)", messageOfCall(released, fleet.local().ingress(), function));
        }
    }

    private static String messageOfCall(
            final ClassLoader released, final String ingress, final String function)
            throws Exception {
        final Class<?> type = released.loadClass("io.berth.client.BerthClient");
        try (AutoCloseable client =
                (AutoCloseable) type.getMethod("connect", String.class).invoke(null, ingress)) {
            final Future<?> call =
                    (Future<?>)
                            type.getMethod("invoke", String.class, byte[].class)
                                    .invoke(
                                            client,
                                            TENANT + "/" + function,
                                            "1000".getBytes(StandardCharsets.US_ASCII));
            final Object result = call.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
            return (String) result.getClass().getMethod("message").invoke(result);
        }
    }
}
