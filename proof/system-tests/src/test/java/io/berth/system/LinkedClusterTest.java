package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.productionNodes;
import static io.berth.system.TestCluster.read;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.BerthClient;
import io.berth.client.ClusterHandle;
import io.berth.client.InvocationResult;
import io.berth.client.protocol.ClientSettings;
import io.berth.code.FileTrees;
import io.berth.config.SettingsFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.LocalLinks;
import io.berth.proof.harness.Soundness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.CallRecorder;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTally;
import io.berth.proof.load.OpenEndedRate;
import io.berth.testing.Eventually;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.testing.TcpRelay;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import io.berth.worker.history.History;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clusters that require links. JoinedClusterTest shows on installed hosts that they send no UDP.
 */
@Tag("long")
@Timeout(400)
class LinkedClusterTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(1);

    @TempDir private Path directory;
    private TestCluster cluster;

    @Test
    void shouldServeThroughAKilledLeaderANodeWithoutDataAndRenewals() throws Exception {
        Program.require("python3");
        try (TestCluster started =
                TestCluster.of(
                        productionNodes()
                                .frontEnds(1)
                                .eventMembers(3)
                                .nodeProperty("berth.tls.lifetime", "15s"),
                        LocalLinks::require)) {
            cluster = started;

            cluster.createFunction("short", DEADLINE);
            cluster.berth()
                    .ok(
                            "functions create echo --code",
                            Files.writeString(
                                    directory.resolve("echo.py"),
                                    "def handler(event, context):\n  print('got', event[:9])\n  return event\n"));
            assertEquals("\"http\"", Http.invoke(cluster.url(0), "echo", "\"http\"").expect(200));
            cluster.berth().ok("keys require");
            assertServes("first");

            final int leader = cluster.leader().node();
            cluster.strike(Signal.KILL, cluster.node(leader));
            assertRuns(cluster.client());
            assertTrue(cluster.node(leader).awaitExit(Harness.LIMIT));
            FileTrees.delete(cluster.node(leader).directory().resolve("data"));
            cluster.restartNode(leader);
            cluster.awaitLog(cluster.node(leader), "has fetched everything");
            assertServes("second");

            // The first certificates have expired after four renewals.
            cluster.await(
                    "the renewals",
                    () -> {
                        assertRuns(cluster.client());
                        return read(cluster.worker(0).logFile())
                                        .split("has a TLS certificate")
                                        .length
                                > 5;
                    });
            try (BerthClient newcomer = BerthClient.connect(cluster.ingress())) {
                assertRuns(newcomer);
            }
            cluster.assertSound();
        }
    }

    @Test
    void shouldServeWithThreadsThatSpinAndCanBePinned() {
        Program.require("taskset");
        assumeTrue(
                read(Path.of("/proc/self/status")).contains("Cpus_allowed_list:\t0-"),
                "needs the CPUs 0 and 1");
        try (TestCluster started =
                TestCluster.of(oneNode().profile("low-latency"), LocalLinks::require)) {
            started.createFunction("short", DEADLINE);
            assertRuns(started.client());
            started.restartNodes(Signal.KILL);
            assertRuns(started.client());

            assertHas(
                    Program.of(
                                    "bash",
                                    Guide.ROOT.resolve("ops-scripts/src/main/dist/bin/pin-node"),
                                    started.node(0).handle().orElseThrow().pid(),
                                    0,
                                    "0-1")
                            .ok(),
                    "berth-consensus on processor 0",
                    "berth-service on processor 1");
        }
    }

    private static void assertRuns(final BerthClient client) {
        final InvocationResult result =
                client.invoke(TENANT + "/short", "10000".getBytes(UTF_8)).join();
        assertTrue(result.isOk(), result::message);
    }

    private void assertServes(final String word) {
        final byte[] large = ('"' + word.repeat(1 << 19) + '"').getBytes(UTF_8);
        assertArrayEquals(large, cluster.client().invoke("echo", large).join().payload());

        cluster.berth().ok("invoke echo --async", "\"" + word + "!\"");
        TestCluster.awaitOutput(cluster.berth(), "logs echo", "got " + word + "!");
    }

    @Test
    void shouldLetAWorkerForgetTheResultOfAClientThatNeverIdles() {
        try (TestCluster started = TestCluster.of(oneNode(), LocalLinks::require);
                ClientLoadTarget target =
                        new ClientLoadTarget(started.local().handle(), DEADLINE, DEADLINE)) {
            started.createFunction("short", DEADLINE);
            final List<LoadCall> ended = new ArrayList<>();
            // A booked call needs no acknowledgement.
            target.withoutBookings().function(TENANT, "short");
            target.listener(ended::add);
            target.invoke(0, 0, 0, System.nanoTime());

            // The worker would drop the result by itself after 30 s.
            final LocalProcess worker = started.worker(0);
            Eventually.await(
                    Duration.ofSeconds(20),
                    () -> "the acknowledgement of " + ended,
                    target::poll,
                    () ->
                            !ended.isEmpty()
                                    && worker.counter("berth-worker-completed") == 1
                                    && worker.counter("berth-worker-results-kept") == 0);
        }
    }

    @Test
    void shouldNameAWorkerThatAcceptsNoLink() {
        try (TestCluster started = TestCluster.of(oneNode(), LinkedClusterTest::hideBehindRelay)) {
            started.createFunction("short", DEADLINE);
            final List<Throwable> errors = new CopyOnWriteArrayList<>();
            final ClientLoadTarget target =
                    started.own(
                            new ClientLoadTarget(
                                    started.local()
                                            .handle()
                                            .invokeContext()
                                            .errorHandler(errors::add),
                                    DEADLINE,
                                    new CallRecorder(History.NONE)));
            target.function(TENANT, "short");
            target.listener(call -> {});
            target.invoke(0, 0, 0, System.nanoTime());

            Eventually.await(
                    DEADLINE,
                    errors::toString,
                    () -> target.idle(target.poll(), SHORT.toNanos()),
                    () ->
                            errors.toString()
                                    .matches(
                                            "(?s).*no link to the worker on TCP port \\d+ of 127.0.0.2.*check-network.*"));
        }
    }

    @Test
    void shouldRunEachCallOnceWhileLinksAreCutAtRandomBytes() throws Exception {
        try (TestCluster started =
                TestCluster.of(oneNode().records(true), LinkedClusterTest::hideBehindRelay)) {
            cluster = started;
            final Random random = new Random(1);
            final int port = portOf(cluster.local()) + LinkSettings.PORT_OFFSET;
            final TcpRelay toWorker =
                    cluster.own(
                            new TcpRelay(
                                    new InetSocketAddress("127.0.0.2", port),
                                    new InetSocketAddress("127.0.0.1", port),
                                    () -> random.nextInt(20_000)));
            final int nodePort =
                    Integer.parseInt(cluster.ingress().replaceAll(".*:", ""))
                            + LinkSettings.PORT_OFFSET;
            final TcpRelay toNode =
                    cluster.own(
                            new TcpRelay(
                                    new InetSocketAddress("127.0.0.2", nodePort),
                                    new InetSocketAddress("127.0.0.1", nodePort),
                                    () -> random.nextInt(30_000)));
            cluster.createFunction("short", DEADLINE, 4);

            try (ClientLoadTarget target =
                    new ClientLoadTarget(
                            new ClusterHandle(relayedIngress(), null),
                            DEADLINE,
                            DEADLINE,
                            cluster.local().history().newClient(),
                            ClientSettings.defaults())) {
                target.function(TENANT, "short");
                final LoadTally tally = new LoadTally();
                final BackgroundLoad load =
                        cluster.own(
                                new BackgroundLoad(
                                        OpenEndedRate.steady(200, 1, SHORT.toNanos()),
                                        target,
                                        DEADLINE,
                                        tally));
                // After a cut, the client may reach the node at the address that it announces.
                cluster.await(
                        Harness.LIMIT,
                        () -> toWorker.cuts() + " cuts, and " + load.sent() + " calls",
                        () -> toWorker.cuts() >= 40 && toNode.cuts() >= 1);
                assertEquals(0, load.stop());
                assertEquals(
                        tally.ended(),
                        tally.completed(),
                        () -> tally.rejectedByReason() + ", lost " + tally.lostEnds());
            }
            final Soundness soundness = cluster.judge(cluster.awaitQuiet(DEADLINE));
            assertEquals(0, soundness.doubleGranted());
            assertTrue(soundness.history().holds(), soundness::toString);
        }
    }

    private String relayedIngress() {
        final String ingress = cluster.ingress().replace("127.0.0.1", "127.0.0.2");
        ClusterTls.use(
                ingress,
                new TlsSettings(
                        TlsSettings.Mode.REQUIRED,
                        cluster.directory().resolve(TlsSettings.CA_FILE)));
        cluster.own(() -> ClusterTls.use(ingress, TlsSettings.OFF));
        return ingress;
    }

    private static int portOf(final LocalCluster local) throws IOException {
        final String endpoint =
                SettingsFile.read(
                                local.worker(0).directory().resolve("worker.properties"),
                                line -> {})
                        .get("berth.worker.endpoint");
        return Integer.parseInt(endpoint.replaceAll(".*:", ""));
    }

    private static void hideBehindRelay(final LocalCluster local) throws IOException {
        LocalLinks.require(local);
        final LocalProcess worker = local.worker(0);
        LocalLinks.set(worker, "berth.worker.endpoint", "127.0.0.2:" + portOf(local));
        LocalLinks.set(worker, "berth.worker.bind", "127.0.0.1");
    }
}
