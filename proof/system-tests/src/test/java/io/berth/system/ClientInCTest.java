package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.berth.proof.harness.LocalLinks;
import io.berth.testing.Output;
import io.berth.testing.Program;
import io.berth.tls.LinkSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("release")
@Timeout(300)
class ClientInCTest {
    private static final Path AERON = Path.of(System.getenv().getOrDefault("AERON", "/usr/local"));

    @TempDir private Path directory;

    @ParameterizedTest(name = "as an exception to required links: {0}")
    @ValueSource(booleans = {false, true})
    void shouldCallAFunctionThroughAFollowerOrSayWhyNot(final boolean isExcepted) throws Exception {
        assumeTrue(
                Files.exists(AERON.resolve("lib/libaeron.so")),
                "Aeron's C library is not in " + AERON + ": set AERON to its prefix");
        Program.requireAll("cc", "unzip", "java");
        final Path clusterJar =
                Path.of(
                        AeronCluster.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        final Output build =
                Program.of(
                                "sh",
                                Guide.ROOT.resolve("examples/c/build.sh"),
                                Program.CLASS_PATH,
                                clusterJar,
                                Guide.ROOT.resolve("sbe-schemas/src/main/resources/sbe"))
                        .in(directory)
                        .run();
        assertEquals("", build.exits(0).text());

        try (TestCluster cluster =
                        isExcepted
                                ? TestCluster.of(
                                        threeNodes().nodeProperty(LinkSettings.EXCEPT, "127.0.0.1"),
                                        LocalLinks::require)
                                : TestCluster.of(threeNodes());
                MediaDriver driver = RawSession.launchDriver()) {
            cluster.createFunction("f", Duration.ofSeconds(5));
            final String follower =
                    cluster.ingress().split(",")[(cluster.leader().node() + 1) % 3].split("=")[1];

            assertEquals("done\n", invoke(driver, follower, "f", "10").ok());
            invoke(driver, follower, "f", "10,fail").exits(1).has("RAN: the function has failed");
            invoke(driver, follower, "missing", "10")
                    .exits(1)
                    .has("NOT_RUN: tests/missing was not resolved");
            cluster.awaitNothingHeld();
            cluster.assertSound();
        }
    }

    private Output invoke(
            final MediaDriver driver,
            final String node,
            final String function,
            final String payload) {
        return Program.of(
                        "",
                        directory.resolve("invoke"),
                        node,
                        "127.0.0.1",
                        TENANT,
                        function,
                        payload)
                .variable("AERON_DIR", driver.aeronDirectoryName())
                .run();
    }
}
