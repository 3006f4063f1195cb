package io.berth.system;

import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.events.StoreMembers;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.WorkerState;
import io.berth.system.lambda.NotingFunction;
import io.berth.testing.Program;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the steps of {@code docs/operate/encryption.md} for an existing cluster, under traffic.
 */
@Tag("long")
@Tag("release")
@Timeout(900)
class TurningOnTlsTest {
    @TempDir private Path directory;
    private TestCluster harness;
    private LocalCluster cluster;
    private UpgradeTraffic traffic;
    private int deployments;

    @BeforeEach
    void startWithoutTls() throws IOException {
        Program.require("python3");
        harness = TestCluster.of(threeNodes().eventMembers(3).workers(2).frontEnds(2));
        cluster = harness.cluster();

        harness.createFunction(
                FunctionSettings.defaults("default", "note")
                        .with(
                                FunctionJar.asCode(
                                        cluster.directory().resolve("note.jar"),
                                        NotingFunction.class)));
        harness.berth()
                .ok(
                        "functions create page --code",
                        Files.writeString(
                                directory.resolve("page.py"),
                                "def handler(event, context): return event['rawPath']\n"));
        harness.berth().ok("routes add web GET /{name} page");
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(traffic, harness);
        if (cluster != null) {
            ClusterTls.use(cluster.ingress(), TlsSettings.OFF);
        }
    }

    @Test
    void shouldTurnOnTlsAndThenLinksWithoutLosingARequest() throws Exception {
        final Path notes = Files.createFile(directory.resolve("notes"));
        traffic = new UpgradeTraffic(List.of(harness.url(0), harness.url(1)), notes);
        traffic.assertFlows("the start");

        final Path ca = TlsFiles.distribute(cluster);
        restartAll(TlsSettings.KEY, "optional");
        ClusterTls.saveForUser(
                directory,
                cluster.ingress(),
                new TlsSettings(TlsSettings.Mode.REQUIRED, ca).readAuthority(),
                false);
        restartAll(TlsSettings.KEY, "required");
        harness.newOperator();
        restartAll(LinkSettings.KEY, "optional");
        restartAll(LinkSettings.KEY, "required");

        final List<String> acknowledged = traffic.stop();
        new StoreMembers(harness).awaitDrained();
        assertEquals(acknowledged, Files.readAllLines(notes).stream().sorted().toList());
    }

    private void restartAll(final String key, final String mode) throws IOException {
        for (final List<LocalProcess> kind :
                List.of(
                        cluster.nodes(),
                        cluster.eventMembers(),
                        cluster.workers(),
                        cluster.frontEnds().processes())) {
            for (final LocalProcess process : kind) {
                TlsFiles.set(process, key, mode);
                restart(process);
                traffic.assertFlows(process.name() + " with " + key + '=' + mode);
                if (process == kind.get(0)) {
                    assertDeploys();
                }
            }
        }
    }

    private void restart(final LocalProcess process) {
        final int frontEnd = cluster.frontEnds().processes().indexOf(process);
        if (frontEnd >= 0) {
            traffic.without(
                    frontEnd,
                    () -> {
                        assertTrue(process.stop(Harness.LIMIT));
                        harness.restartFrontEnds();
                    });
            return;
        }
        assertTrue(process.stop(Harness.LIMIT));
        cluster.start(process);
        if (cluster.nodes().contains(process)) {
            harness.awaitCaughtUp(cluster.nodes().indexOf(process));
        } else if (cluster.eventMembers().contains(process)) {
            new StoreMembers(harness).startAll();
        } else {
            harness.await(
                    "the worker to register",
                    () ->
                            harness.operator().listWorkers().stream()
                                    .anyMatch(
                                            one ->
                                                    one.name().equals(process.name())
                                                            && one.state() == WorkerState.ACTIVE));
        }
    }

    /** New code passes from the command through the nodes to a worker, and its log comes back. */
    private void assertDeploys() throws IOException {
        final String name = "new" + ++deployments;
        harness.berth()
                .ok(
                        "functions create " + name + " --code",
                        Files.writeString(
                                directory.resolve(name + ".py"),
                                "def handler(event, context): print('ran " + name + "')\n"));
        harness.berth().ok("invoke " + name);
        harness.await(
                "the log of " + name,
                () -> harness.berth().ok("logs " + name).contains("ran " + name));
    }
}
