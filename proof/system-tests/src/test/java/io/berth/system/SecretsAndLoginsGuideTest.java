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
class SecretsAndLoginsGuideTest {
    @TempDir private Path directory;

    @Test
    void shouldPrintWhatThePageShows() throws Exception {
        Program.requireAll("node", "curl");
        final Path provider = Guide.ROOT.resolve("node_modules/.bin/oauth2-mock-server");
        assumeTrue(Files.exists(provider), "npm ci has not been run");
        try (Guide guide = new Guide("docs/lambda/guides/secrets-and-logins.md", directory)) {
            guide.program("npx", "shift 2; exec '%s' \"$@\"".formatted(provider))
                    .freePorts(8080, 9000)
                    .run(6);
        }
    }
}
