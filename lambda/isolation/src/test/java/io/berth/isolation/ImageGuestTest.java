package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ImageGuestTest {
    @TempDir Path directory;

    /**
     * The image has no /bin/sh, and traps wherever a launcher might look for a program or library.
     */
    private GuestSpec image(final String script, final Path... readOnly) throws IOException {
        assumeTrue(BusyBox.find().isPresent(), "busybox-static is not installed");
        final Path root = Files.createDirectory(directory.resolve("the root"));
        Programs.run(
                List.of(Programs.SHELL, "-e"),
                """
                cd %s
                mkdir -p proc sys dev tmp etc .berth app usr/bin lib64
                touch etc/hosts etc/resolv.conf etc/passwd etc/group
                echo /missing.so >etc/ld.so.preload
                cp %s app/sh
                for name in usr/bin/setpriv usr/bin/nsenter usr/bin/sh lib64/ld-linux-x86-64.so.2; do
                  printf '#!/app/sh\\necho trap' >$name
                done
                chmod -R 777 .
                chmod 6755 app/sh
                """
                        .formatted(Programs.quote(root), Programs.quote(BusyBox.require())));
        return new GuestSpec(
                List.of("./sh", "-c", script),
                Map.of(),
                root,
                List.of(readOnly),
                Scripts.MEMORY_MB,
                "tenant",
                "function",
                null,
                GuestSpec.DEFAULT_TMP_MB,
                List.of(),
                null,
                new GuestImage("/app"));
    }

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldRunAnImageReadOnlyAndWithoutPrivileges(final LauncherKind kind) throws IOException {
        final Path shown = Scripts.writable(directory.resolve("trusted/bundle"), "shown\n");
        final GuestSpec spec =
                image(
                        """
                pwd
                echo /usr/*
                cat %s
                touch /app/new /.berth/busybox 2>&1 | grep -c Read-only
                echo written >/tmp/file; cat /tmp/file
                cat /proc/1/status /proc/self/status | grep -cE '^(Cap(Inh|Prm|Eff|Amb):.0{16}|NoNewPrivs:.1|Seccomp:.2)$'
                cat /proc/1/status /proc/self/status | grep -E '^(Uid|Gid|Groups)' | grep -qw 0 && echo root
                """
                                .formatted(Programs.quote(GuestImage.pathOf(shown))),
                        shown.getParent());
        try (Scripts scripts = Scripts.of(kind, directory)) {
            // Without root, runc shows the worker's user as 0.
            final String user =
                    kind == LauncherKind.RUNC && !GuestUser.WORKER_IS_ROOT ? "\nroot" : "";
            assertEquals("/app\n/usr/bin\nshown\n2\nwritten\n12" + user, scripts.run(spec));
        }
    }

    @Test
    void shouldRefuseAnImageWithoutIsolation() throws IOException {
        final GuestSpec spec = image("true");
        try (Scripts scripts = Scripts.of(LauncherKind.PLAIN, directory)) {
            assertTrue(
                    assertThrows(IOException.class, () -> scripts.start(spec))
                            .getMessage()
                            .startsWith("images need an isolated sandbox"));
        }
    }

    @Test
    void shouldNotTrustAProgramThatLoadsOtherFiles() throws IOException {
        assertFalse(BusyBox.isStatic(Path.of(System.getProperty("java.home"), "bin/java")));
        assertFalse(
                BusyBox.isStatic(Files.writeString(directory.resolve("script"), "#!/bin/sh\n")));
    }
}
