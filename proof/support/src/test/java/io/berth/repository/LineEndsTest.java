package io.berth.repository;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script with carriage returns does not start, so git must write none, however it is set. */
class LineEndsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final List<String> SCRIPTS = List.of("ops-scripts/berth", "mvnw", ".ci/run");

    @TempDir private Path checkout;

    @Test
    void shouldKeepLineFeedsInScriptsWhereGitConvertsLineEnds() throws IOException {
        assumeTrue(Files.exists(ROOT.resolve(".git")), "this is no Git checkout");
        Program.of(
                        "git -c core.autocrlf=true checkout-index",
                        "--prefix=" + checkout + "/",
                        "--",
                        SCRIPTS)
                .in(ROOT)
                .ok();
        for (final String script : SCRIPTS) {
            final String text = Files.readString(checkout.resolve(script), StandardCharsets.UTF_8);
            assertFalse(text.contains("\r"), script);
        }
    }
}
