package io.berth.ops.runtimes;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.BerthCommand;
import io.berth.testing.Output;
import io.berth.testing.Program;
import io.berth.worker.runtime.InstalledRuntimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code berth runtimes}, with a script in the place of micromamba. */
class RuntimesCommandTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Creates what a package manager would, with a umask that hides it from other users. */
    private static final String CREATE =
            """
            #!/bin/sh
            echo "$@" > "$0.arguments"
            umask 077
            mkdir -p "$4/bin" && cd "$4/bin" || exit
            printf '#!/bin/sh\\necho Python 3.13.1, boto3 1.40.0\\n' > python3
            cp /bin/sh shell
            chmod 700 python3 shell
            """;

    @TempDir private Path directory;

    private Path root() {
        return directory.resolve("my runtimes");
    }

    private Path conda(final String ending) throws IOException {
        final Path script = Files.writeString(directory.resolve("micromamba"), CREATE + ending);
        assertTrue(script.toFile().setExecutable(true));
        return script;
    }

    private Map<String, Path> offered() {
        return new InstalledRuntimes(List.of(root())).find(FunctionRuntime.PYTHON);
    }

    private List<Path> homes() throws IOException {
        return FileTrees.list(root().resolve(".installations"));
    }

    private String berth(final Object... words) {
        final Output output = BERTH.run("runtimes", words, "--runtimes-dir", root());
        return output.text() + "exit " + output.code();
    }

    private Path install() throws IOException {
        final String said =
                berth("install", " Python 3.13", "--conda", conda(""), "--package", "numpy");
        assertTrue(said.endsWith("python3.13: Python 3.13.1, boto3 1.40.0\nexit 0"), said);
        return offered().get("3.13");
    }

    @Test
    void shouldInstallFromCondaForgeForAllUsersThenListAndRemove() throws IOException {
        final Path home = install();

        assertEquals(
                "create --yes --prefix %s --override-channels --channel conda-forge python=3.13 boto3 numpy\n"
                        .formatted(home),
                Files.readString(directory.resolve("micromamba.arguments")));
        for (final Path file : List.of(home, home.resolve("bin/python3"))) {
            assertEquals(
                    "rwxr-xr-x",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
        assertTrue(berth("list").contains("python3.13  Python 3.13.1, boto3 1.40.0  " + home));
        assertEquals("removed python3.13\nexit 0", berth("remove", "python3.13"));
        assertEquals(List.of(), homes());
        assertTrue(berth("remove", "python3.13").endsWith("what is installed, and where\nexit 2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo No space left on device; exit 1",
                "printf '#!/bin/sh\\necho No space left on device; exit 1' > python3"
            })
    void shouldKeepTheFormerInstallationIfANewOneFailsOrDoesNotRun(final String fault)
            throws IOException {
        final Path former = install();

        final String said = berth("install", "python3.13", "--conda", conda(fault));

        assertTrue(
                said.endsWith("cannot install python3.13: No space left on device\nexit 1"), said);
        assertEquals(Map.of("3.13", former), offered());
        assertEquals(List.of(former), homes());
    }

    @Test
    void shouldKeepReplacedFilesUntilNoSandboxRunsThem() throws Exception {
        final Path former = install();
        final Process sandbox = new ProcessBuilder(former.resolve("bin/shell").toString()).start();
        try {
            final String said = berth("install", "python3.13", "--conda", conda(""));
            assertHas(said, "sandboxes still use " + former);
            assertTrue(Files.exists(former.resolve("bin/python3")));
            assertFalse(offered().containsValue(former));
        } finally {
            sandbox.destroyForcibly().waitFor();
        }

        assertEquals(List.of(install()), homes());
    }

    @Test
    @Tag("long")
    void shouldStopTheInstallerAndOfferNothingWhenItIsInterrupted() throws Exception {
        final Path started = directory.resolve("started");
        final Path conda = conda("touch '%s'; exec sleep 600".formatted(started));
        final Process command =
                Program.java(
                                BerthCommand.class.getName(),
                                "runtimes",
                                "install",
                                "python3.13",
                                "--conda",
                                conda,
                                "--runtimes-dir",
                                root())
                        .start(directory.resolve("install.log"));
        try {
            assertTrue(Await.until(LIMIT, () -> Files.exists(started)));
            assertEquals(Map.of(), offered());
            final List<ProcessHandle> installers = command.children().toList();
            command.destroy();
            command.waitFor();
            assertTrue(
                    Await.until(
                            LIMIT,
                            () ->
                                    installers.stream()
                                            .allMatch(one -> one.info().command().isEmpty())));
        } finally {
            Program.kill(command);
        }

        assertEquals(Map.of(), offered());
        assertEquals(List.of(install()), homes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "python3", "ruby3.3", "go1.x", "../python3.13", "perl"})
    void shouldRefuseWhatItCannotInstallBeforeItWritesAnything(final String name) {
        final String said = berth("install", name);

        assertHas(said, "such as python3.13, nodejs22.x or java21, not '" + name);
        assertFalse(Files.exists(root()));
    }

    @Test
    void shouldFindMicromambaOrSayHowToGetIt() throws IOException {
        final Path program = conda("");

        assertEquals(program, Conda.find(Map.of("PATH", "/absent::" + directory)).program());
        assertEquals(program, Conda.find(Map.of("CONDA_EXE", program.toString())).program());
        assertTrue(
                assertThrows(UserError.class, () -> Conda.find(Map.of("PATH", "/absent")))
                        .getMessage()
                        .contains("into /usr/local/bin"));
    }
}
