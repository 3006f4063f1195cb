package io.berth.system;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of guides must fail if a page is wrong. */
class GuideTest {
    @TempDir private Path directory;

    private void run(final String commands, final String shown) throws Exception {
        final Path page =
                Files.writeString(
                        directory.resolve("page.md"),
                        "```sh\n%s\n```\n\n```text\n%s\n```\n".formatted(commands, shown));
        try (Guide guide = new Guide(page.toString(), directory)) {
            guide.run(1);
        }
    }

    @Test
    void shouldCompareOutputAndErrorsInTheirOrder() throws Exception {
        run("echo 'a   1 b'; echo c >&2", "a … b\nc");
        assertThrows(AssertionError.class, () -> run("echo a; echo b", "b\na"));
        assertThrows(AssertionError.class, () -> run("true quiet", "quiet"));
    }

    @Test
    void shouldFailWithTheOutputOfACommandThatFails() {
        final String message =
                assertThrows(AssertionError.class, () -> run("expr 40 + 2; false; echo a", "42"))
                        .getMessage();
        assertHas(message, "+ false", "42");
    }
}
