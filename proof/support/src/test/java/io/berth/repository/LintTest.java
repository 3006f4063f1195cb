package io.berth.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code config/lint}: what spotless, checkstyle and the compiler do for Java, for the rest. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Tag("concurrent")
class LintTest {
    private static final int NOT_INSTALLED = 77;

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"black", "flake8", "shfmt", "shellcheck", "prettier", "eslint"})
    void shouldKeepLayoutAndStyle(final String tool) throws Exception {
        check(tool);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mypy", "tsc"})
    void shouldHaveSoundTypes(final String tool) throws Exception {
        check(tool);
    }

    private void check(final String tool) throws Exception {
        final Path output = directory.resolve("output");
        final Process lint =
                new ProcessBuilder("bash", "../../config/lint", tool)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertTrue(lint.waitFor(5, TimeUnit.MINUTES), tool + " does not end");
        } finally {
            lint.descendants().forEach(ProcessHandle::destroyForcibly);
            lint.destroyForcibly();
        }
        final String said = Files.readString(output);
        assumeFalse(lint.exitValue() == NOT_INSTALLED, said);
        assertEquals(0, lint.exitValue(), said + "config/lint --fix mends the layout");
    }
}
