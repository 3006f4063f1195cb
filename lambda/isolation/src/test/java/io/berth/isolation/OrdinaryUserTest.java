package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker that is not root and has no cgroups. */
@Tag("long")
class OrdinaryUserTest {
    private static final int NOBODY = 65_534;

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldConfineAndLimitGuests(final LauncherKind kind, @TempDir final Path directory)
            throws IOException {
        Scripts.assumeHostCan(kind);
        if (!GuestUser.WORKER_IS_ROOT) {
            main(directory.toString(), kind.name());
            return;
        }
        Programs.run(asNobody(directory, OrdinaryUserTest.class, kind.name()), "");
    }

    /**
     * Returns the command that runs a class as nobody, with the directory as its first argument.
     */
    static List<String> asNobody(final Path directory, final Class<?> main, final String argument)
            throws IOException {
        // The user can't read root's own.
        final List<String> copies = new ArrayList<>();
        for (final String entry : System.getProperty("java.class.path").split(":")) {
            if (entry.matches(
                            ".*/((isolation|common)/target/|(common|netty|jackson|junit|opentest4j)-)[^/]*")
                    && Files.exists(Path.of(entry))) {
                copies.add(directory + "/" + copies.size());
                Programs.run(List.of("cp", "-rL", entry, copies.get(copies.size() - 1)), "");
            }
        }
        Programs.run(List.of("chown", "-R", NOBODY + ":" + NOBODY, directory.toString()), "");
        final List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "-C",
                                directory.toString(),
                                "setpriv",
                                "--reuid=" + NOBODY,
                                "--regid=" + NOBODY,
                                "--clear-groups",
                                "--no-new-privs"));
        command.addAll(
                Scripts.java(String.join(":", copies), main, directory.toString(), argument));
        return command;
    }

    public static void main(final String... arguments) throws IOException {
        final Scripts scripts =
                new Scripts(LauncherKind.valueOf(arguments[1]), Path.of(arguments[0]), false);
        try (scripts) {
            assertEquals("worker", scripts.run(Scripts.ASK_WORKER));
            LauncherContractTest.assertConfined(scripts);
            LauncherContractTest.assertLayerConfined(scripts);
            assertFalse(scripts.hasTmpOnDisk());
            if (arguments[1].equals(LauncherKind.BUBBLEWRAP.name())) {
                LauncherContractTest.assertSparesConfined(scripts);
            }
            assertEquals(
                    "32",
                    scripts.run(
                            "head -c 40M /dev/zero >/tmp/new 2>&- || du -m /tmp/new | cut -f1"));
            assertEquals("1024", scripts.run("ulimit -Hu"));
            final Guest greedy = scripts.start("dd if=/dev/zero bs=128M count=1 | sleep 40");
            assertEquals(GuestEnd.Cause.OUT_OF_MEMORY, Scripts.endOf(greedy).cause());
        }
        assertEquals(List.of(), KernelFiles.list(scripts.state));
    }
}
