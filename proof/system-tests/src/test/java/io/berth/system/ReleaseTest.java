package io.berth.system;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Output;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("release")
@Timeout(1800)
class ReleaseTest {
    private static final Duration LIMIT = Duration.ofMinutes(15);

    @TempDir private Path directory;

    @Test
    void shouldBuildAReleaseWithWhichTheProjectOfTheManualWorks() throws Exception {
        final Path release = directory.resolve("release");
        release("0.6.0", release).exits(0);

        assertHas(
                Program.of("sha256sum --check SHA256SUMS").in(release).ok(),
                "berth-0.6.0.tar.gz: OK",
                "berth_0.6.0_all.deb: OK",
                "berth-balancer-0.6.0.tar.gz: OK",
                "berth-balancer_0.6.0_all.deb: OK",
                "berth-tools_0.6.0_all.deb: OK");
        assertHas(
                Program.of("tar -tf berth-contract-0.6.0.tar.gz").in(release).ok(),
                "/README.md",
                "/schemas/berth-payload.xml",
                "/golden/protocol/Invoke.hex",
                "/c/invoke.c");
        for (final String kind : List.of("sources", "javadoc")) {
            assertTrue(
                    Files.exists(
                            release.resolve(
                                    "maven/io/berth/client/0.6.0/client-0.6.0-" + kind + ".jar")),
                    kind);
        }
        for (final String archive : List.of("berth-0.6.0", "berth-balancer-0.6.0")) {
            Program.of("tar -xf", release.resolve(archive + ".tar.gz")).in(directory).ok();
            final String version =
                    Program.of("", directory.resolve(archive + "/bin/berth"), "--version").ok();
            assertHas(version.replace("0.6.0-SNAPSHOT", ""), "0.6.0");
        }
        // The page is in the balancer's manual, so it must do without the platform.
        final Path berth = directory.resolve("berth-balancer-0.6.0/bin/berth");

        final Path project = Files.createDirectory(directory.resolve("project"));
        try (Guide guide = new Guide("docs/balancer/java-project.md", project)) {
            // The user's repository is only read, so that this release cannot get into it.
            guide.withFiles()
                    .variable("RELEASE", release.toString())
                    .program("berth", "exec '%s' \"$@\"".formatted(berth))
                    .program(
                            "mvn",
                            "exec '%s/mvnw' -Dmaven.repo.local='%s' -Dmaven.repo.local.tail=\"$HOME/.m2/repository\" \"$@\""
                                    .formatted(Guide.ROOT, directory.resolve("repository")))
                    .replace(
                            "berth cluster start",
                            "berth cluster start --http " + new FreePorts().next())
                    .run(1);
        }
        assertHas(
                Files.readString(
                        project.resolve("target/surefire-reports/com.example.CallTest.txt")),
                "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }

    @Test
    void shouldRefuseAVersionOfOtherSourcesAndADirectoryInUse() throws IOException {
        release("0.4.1", directory).exits(2).has("no version of these sources");
        Files.createFile(directory.resolve("earlier"));
        release("0.6.0", directory).exits(2).has("is not empty");
    }

    private static Output release(final String version, final Path into) {
        return Program.of("", Guide.ROOT.resolve("ops-scripts/release"), version, into)
                .within(LIMIT)
                .run();
    }
}
