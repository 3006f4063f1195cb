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
@Timeout(300)
class TutorialTest {
    @TempDir private Path dir;

    @Test
    void shouldPrintWhatThePageShows() throws Exception {
        Program.requireAll("node", "curl");
        final Path packages = Guide.ROOT.resolve("node_modules");
        assumeTrue(Files.exists(packages.resolve("ms")), "npm ci has not been run");
        Files.createSymbolicLink(dir.resolve("examples"), Guide.ROOT.resolve("examples"));
        try (Guide guide = new Guide("docs/lambda/tutorial.md", dir)) {
            guide.program(
                            "npm",
                            "[ \"$1 $2\" = 'install --prefix' ] && mkdir \"$3/node_modules\" &&"
                                    + " cp -RL '%s/'\"$4\" \"$3/node_modules\"".formatted(packages))
                    .run(7);
        }
    }
}
