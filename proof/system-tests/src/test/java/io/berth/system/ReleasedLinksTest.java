package io.berth.system;

import static io.berth.system.TestCluster.oneNode;

import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.harness.LocalLinks;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Released workers and clients use UDP beside current ones that use links. ReleasedPeersTest has
 * the mode off.
 */
@Tag("long")
@Tag("concurrent")
class ReleasedLinksTest {
    @TempDir private Path directory;

    static Stream<Arguments> releasesAndModes() {
        return Released.peers().stream()
                .flatMap(
                        release ->
                                Stream.of("optional", "required")
                                        .map(mode -> Arguments.of(release, mode)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("releasesAndModes")
    void shouldPairEveryClientWithEveryWorker(final Released release, final String mode)
            throws Exception {
        try (MixedFleet mixed =
                new MixedFleet(
                        release, oneNode().directory(directory), cluster -> link(cluster, mode))) {
            mixed.runEachClient(PeerScenarios.SyntheticFunctions.class);
            mixed.assertSound();
        }
    }

    /**
     * Worker 0 is of the release. It keeps its settings without TLS, which therefore stays
     * optional.
     */
    private static void link(final LocalCluster cluster, final String mode) throws IOException {
        final Path released = cluster.worker(0).directory().resolve("worker.properties");
        final byte[] settings = Files.readAllBytes(released);
        final Path authority = LocalLinks.require(cluster);
        for (final LocalProcess process : cluster.processes().toList()) {
            LocalLinks.set(process, TlsSettings.KEY, "optional");
            LocalLinks.set(process, LinkSettings.KEY, mode);
        }
        Files.write(released, settings);
        if (mode.equals("required")) {
            LocalLinks.set(cluster.node(0), LinkSettings.EXCEPT, "127.0.0.1");
        } else {
            ClusterTls.use(
                    cluster.ingress(),
                    new TlsSettings(TlsSettings.Mode.REQUIRED, authority, LinkSettings.OPTIONAL));
        }
    }
}
