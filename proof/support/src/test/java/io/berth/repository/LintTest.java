package io.berth.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.berth.testing.Output;
import io.berth.testing.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code config/lint}: what spotless, checkstyle and the compiler do for Java, for the rest. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Tag("concurrent")
class LintTest {
    private static final int NOT_INSTALLED = 77;

    @ParameterizedTest
    @ValueSource(strings = {"black", "flake8", "shfmt", "shellcheck", "prettier", "eslint"})
    void shouldKeepLayoutAndStyle(final String tool) {
        check(tool);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mypy", "tsc"})
    void shouldHaveSoundTypes(final String tool) {
        check(tool);
    }

    private void check(final String tool) {
        final Output lint = Program.of("bash ../../config/lint", tool).run();
        assumeFalse(lint.code() == NOT_INSTALLED, lint::text);
        assertEquals(0, lint.code(), lint.text() + "config/lint --fix corrects the layout");
    }
}
