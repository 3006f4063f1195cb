package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host with a small disk and an interpreter in /opt, made up in a mount namespace. */
@Tag("long")
@Tag("concurrent")
class HostMountsTest {
    private static final String HOST =
            """
            cd "$0"
            truncate -s 1G image
            mke2fs -q -t ext4 -m 0 -O ^has_journal image
            mkdir disk
            mount -n -o loop,nobarrier image disk
            mkdir disk/upper disk/work
            # An overlay keeps what is installed in /opt, which may be this JVM.
            mount -n -t overlay -o lowerdir=/opt,upperdir=disk/upper,workdir=disk/work overlay /opt
            exec "$@"
            """;

    @Test
    void shouldShareOptAndSurviveAFullDisk(@TempDir final Path directory) throws IOException {
        runOnMadeUpHost(HostMountsTest.class, directory);
    }

    /** Runs a class with a small disk as its argument, and with an /opt of its own. */
    static void runOnMadeUpHost(final Class<?> main, final Path directory) throws IOException {
        assumeTrue(GuestUser.WORKER_IS_ROOT, "only root can make up a host");
        assumeTrue(Files.exists(Path.of("/dev/loop-control")), "this host has no loop devices");
        Scripts.assumeHostCan(LauncherKind.BUBBLEWRAP);
        Scripts.assumeHostCan(LauncherKind.RUNC);
        Scripts.assumePrograms("mke2fs");
        final List<String> java = Scripts.java(main, directory.resolve("disk").toString());

        Programs.linesOf(
                Programs.with(
                        List.of("unshare", "--mount", "sh", "-ec", HOST, directory.toString()),
                        java.toArray(String[]::new)));
    }

    public static void main(final String[] arguments) throws IOException {
        final Path disk = Path.of(arguments[0]);
        try (Scripts bubblewrap = Scripts.of(LauncherKind.BUBBLEWRAP, disk.resolve("bubblewrap"));
                Scripts runc = Scripts.of(LauncherKind.RUNC, disk.resolve("runc"))) {
            assertSurvivesAFullDisk(bubblewrap, disk.resolve("filler"));

            assertShowsLayersAroundAnInterpreter(bubblewrap);
            assertShowsLayersAroundAnInterpreter(runc);
        }
    }

    static void fill(final Path filler) throws IOException {
        final long nearlyAll = filler.getParent().toFile().getUsableSpace() - (40 << 20);
        Programs.run(List.of("fallocate", "-l", Long.toString(nearlyAll), filler.toString()), "");
    }

    private static void assertSurvivesAFullDisk(final Scripts scripts, final Path filler)
            throws IOException {
        final String write = "head -c %dM /dev/zero >/tmp/file; echo written; sleep 60";
        final Guest modest = scripts.start(write.formatted(1));
        final Guest greedy = scripts.start(write.formatted(20));
        assertEquals("written", Scripts.nextLine(modest.output()));
        assertEquals("written", Scripts.nextLine(greedy.output()));
        greedy.freeze();

        fill(filler);

        assertEquals(GuestEnd.Cause.KILLED, Scripts.endOf(greedy).cause());
        assertEquals("tmpfs", scripts.run("stat -f -c %T /tmp"));
        assertEquals("tmpfs", scripts.run("stat -f -c %T /tmp"));
        assertFalse(modest.end().isDone());
        Files.delete(filler);
        assertEquals("ext2/ext3", scripts.run("stat -f -c %T /tmp"));
        assertLinesMatch(
                List.of(
                        ".* killing a sandbox of tenant/function, which has 20 MB in /tmp",
                        "the /tmp of a new sandbox is in memory .* is nearly full"),
                scripts.warnings);
    }

    static void assertShowsLayersAroundAnInterpreter(final Scripts scripts) throws IOException {
        final Path interpreter =
                Scripts.writable(Path.of("/opt/snake/3/bin/snake"), "#!/bin/sh\n. /opt/main\n");
        final Path other = Scripts.writable(Path.of("/opt/other/lib/file"), "other\n");
        final Path secret = Scripts.writable(Path.of("/opt/snake/secret"), "secret\n");
        final Path layers = scripts.code.resolveSibling("layers");
        Scripts.writable(
                layers.resolve("main"),
                """
                exec 2>/dev/null
                cat /opt/snake/module /opt/snake/alias /opt/other/lib/file /opt/snake/secret /opt/leak
                touch /opt/new || touch /opt/snake/new || touch /opt/main || echo read-only
                """);
        Scripts.writable(layers.resolve("snake/module"), "module\n");
        Scripts.writable(layers.resolve("snake/3/bin/snake"), "#!/bin/sh\necho replaced\n");
        Files.createSymbolicLink(layers.resolve("snake/alias"), Path.of("module"));
        Files.createSymbolicLink(layers.resolve("leak"), secret);
        Files.createSymbolicLink(layers.resolve("other"), secret.getParent());

        final GuestSpec spec =
                scripts.spec(
                        List.of(interpreter.toString()),
                        layers,
                        GuestSpec.DEFAULT_TMP_MB,
                        interpreter.getParent(),
                        other.getParent());

        assertEquals("module\nmodule\nother\nread-only", scripts.run(spec));
        assertEquals(
                "other",
                scripts.run(
                        scripts.spec(
                                List.of("cat", other.toString()),
                                null,
                                GuestSpec.DEFAULT_TMP_MB,
                                other)));
    }
}
