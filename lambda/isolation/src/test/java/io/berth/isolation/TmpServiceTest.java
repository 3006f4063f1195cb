package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker that is not root, with the distribution's service for /tmp in a mount namespace. */
@Tag("long")
@Tag("concurrent")
class TmpServiceTest {
    private static final String HOST =
            """
            mount -n -t tmpfs -o size=4g,mode=755 test /var/lib
            perl ../distribution/src/main/dist/bin/tmp-service.pl nobody &
            until [ -e /var/lib/berth-tmp/socket ]; do kill -0 $!; sleep 0.02; done
            mkfifo -m 666 /var/lib/stop
            { cat /var/lib/stop; kill $!; rm /var/lib/berth-tmp/socket; } &
            "$@"
            """;

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldGiveEachGuestATmpOfItsSizeAndFreeIt(
            final LauncherKind kind, @TempDir final Path directory) throws IOException {
        assumeTrue(GuestUser.WORKER_IS_ROOT, "only root can run the service");
        assumeTrue(Files.exists(Path.of("/dev/loop-control")), "this host has no loop devices");
        Scripts.assumeHostCan(kind);
        Scripts.assumePrograms("mke2fs", "perl");
        Programs.run(
                Programs.with(
                        List.of(
                                "unshare",
                                "--pid",
                                "--kill-child",
                                "--mount-proc",
                                "sh",
                                "-ec",
                                HOST,
                                "sh"),
                        OrdinaryUserTest.asNobody(directory, TmpServiceTest.class, kind.name())
                                .toArray(String[]::new)),
                "");
    }

    public static void main(final String[] arguments) throws IOException {
        final Path directory = Path.of(arguments[0]);
        final LauncherKind kind = LauncherKind.valueOf(arguments[1]);
        final long freeBytes = TmpService.DIRECTORY.toFile().getFreeSpace();
        try (Scripts scripts = new Scripts(kind, directory, false)) {
            assertTrue(scripts.hasTmpOnDisk(), scripts.launcher.protections()::toString);
            LauncherContractTest.assertConfined(scripts);
            assertSizes(scripts);
            if (kind == LauncherKind.BUBBLEWRAP) {
                scripts.usesSpares = true;
                assertSizes(scripts);
            }
            assertRefusesBadSizes(directory);
            assertFallsBackToMemory(scripts);
        }
        Programs.await(
                "the images to be freed",
                () -> TmpService.DIRECTORY.toFile().getFreeSpace() == freeBytes);
    }

    private static void assertSizes(final Scripts scripts) throws IOException {
        for (final int megabytes : List.of(512, 512, 1_024, 10_240)) {
            final String fill =
                    "ls -A /tmp; test -O /tmp && fallocate -l %sM /tmp/a && echo fits; fallocate -l %sM /tmp/b"
                            .formatted(megabytes, megabytes / 100);
            assertLinesMatch(
                    List.of("fits", ".*No space left on device"),
                    scripts.run(scripts.spec(List.of("bash", "-c", fill), null, megabytes))
                            .lines()
                            .toList());
        }
    }

    private static void assertRefusesBadSizes(final Path directory) throws IOException {
        final TmpService service = new TmpService(directory);
        for (final int megabytes : List.of(-1, 0, 10_241)) {
            final String script = service.mountScript(megabytes, directory);
            assertEquals(
                    "the size must be 1 to 10240 MB",
                    assertThrows(IOException.class, () -> Programs.run(List.of("sh"), script))
                            .getMessage());
        }
    }

    private static void assertFallsBackToMemory(final Scripts scripts) throws IOException {
        Files.writeString(Path.of("/var/lib/stop"), "");
        Programs.await(
                "the service to stop",
                () -> Files.notExists(TmpService.DIRECTORY.resolve("socket")));
        // The next guest may already have its disk.
        scripts.run("true");
        assertEquals("tmpfs", scripts.run("stat -f -c %T /tmp"));
        assertLinesMatch(
                List.of(".* is in memory .* berth-tmp.service cannot be reached: No such file.*"),
                scripts.warnings);
    }
}
