package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.counterOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.InvokeOptions;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalKeys;
import io.berth.placement.state.FeatureLevel;
import io.berth.testing.Program;
import io.berth.wire.CallAttributes;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldServeReleasedAndCurrentPeersFromCurrentNodes(final Released release)
            throws Exception {
        assertEveryClientWorksWithEveryWorker(
                release, new LocalClusterContext().nodes(1), FeatureLevel.NEWEST);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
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

    /** Version 0.1 lacks most of what the tests above use, and has limits of its own. */
    @Test
    void shouldServeAWorkerAndAClientOfTheFirstRelease() throws Exception {
        final Released release = Released.first();
        try (TestCluster fleet =
                TestCluster.of(release.runWorkers(new LocalClusterContext().nodes(1).workers(1)))) {
            assertEquals(FeatureLevel.NEWEST, fleet.local().view(0).featureLevel());
            fleet.createFunction("echo", Duration.ofSeconds(5));
            assertTrue(fleet.invoke("echo", Duration.ofMillis(1), DEADLINE).get().isOk());
            assertServesWhatItCan(fleet);
            try (AdminSession operator = fleet.newOperator()) {
                // As 'berth cluster start' does, without and with --require-keys.
                new LocalKeys(fleet.local()).setUp(operator, false);
                callWithReleasedClient(release, fleet, "echo");
                new LocalKeys(fleet.local()).setUp(operator, true);
            }
            try (AdminSession found = fleet.newOperator()) {
                assertTrue(found.listKeys().list().isRequired(), "a new program finds its key");
            }
        }
    }

    private static void assertServesWhatItCan(final TestCluster fleet) throws IOException {
        final String function = TENANT + "/echo";
        final InvokeOptions logged =
                InvokeOptions.defaults().withAttributes(CallAttributes.NONE.withLogTail(true));
        final byte[] streamed = fleet.client().stream(function, new byte[0], logged).readAllBytes();
        assertEquals("done", new String(streamed, StandardCharsets.UTF_8));
        final String end = fleet.client().invoke(function, new byte[65_537]).join().message();
        assertTrue(end.matches("NOT_RUN.PAYLOAD_TOO_LARGE.*upgrade the worker at .*"), end);
        fleet.awaitNothingHeld(DEADLINE);
        assertEquals(0, counterOf(fleet.local().worker(0), "berth-worker-malformed"));
    }

    /** One call of a synthetic function by the released client, in this process. */
    static void callWithReleasedClient(
            final Released release, final TestCluster fleet, final String function)
            throws Exception {
        assertEquals("RAN(NONE)", askReleasedClient(release, fleet, function, "1000", "message"));
    }

    /** What this method of the result says, of one call by the released client. */
    static Object askReleasedClient(
            final Released release,
            final TestCluster fleet,
            final String function,
            final String payload,
            final String method)
            throws Exception {
        try (URLClassLoader released = release.load(fleet.local().node(0).directory())) {
            final Class<?> type = released.loadClass("io.berth.client.BerthClient");
            try (AutoCloseable client =
                    (AutoCloseable)
                            type.getMethod("connect", String.class)
                                    .invoke(null, fleet.local().ingress())) {
                final Future<?> call =
                        (Future<?>)
                                type.getMethod("invoke", String.class, byte[].class)
                                        .invoke(
                                                client,
                                                TENANT + "/" + function,
                                                payload.getBytes(StandardCharsets.US_ASCII));
                final Object result = call.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
                return result.getClass().getMethod(method).invoke(result);
            }
        }
    }
}
