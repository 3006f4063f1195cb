package io.berth.system;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("concurrent")
@Timeout(420)
class DeployFromCiGuideTest {
    @TempDir private Path directory;

    @Test
    void shouldPrintWhatThePageShows() throws Exception {
        Program.requireAll("node", "curl", "jq");
        final Path esbuild = Guide.ROOT.resolve("node_modules/esbuild/bin/esbuild");
        assumeTrue(Files.exists(esbuild), "npm ci has not been run");
        try (Guide guide = new Guide("docs/lambda/guides/deploy-from-ci.md", directory)) {
            guide.program("esbuild", "exec '%s' \"$@\"".formatted(esbuild))
                    .program("npm", "echo 'this test must need no registry'; exit 1")
                    // The dry run must not find a cluster of the user who runs the tests.
                    .variable("XDG_CONFIG_HOME", directory.resolve(".config").toString())
                    .variable("XDG_CACHE_HOME", directory.resolve(".cache").toString())
                    .freePorts(9000)
                    .run(8);
        }
    }
}
