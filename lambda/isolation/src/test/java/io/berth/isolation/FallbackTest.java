package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.config.LocalUsers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hosts that lack something: a mount namespace in which programs are covered. */
@Tag("long")
class FallbackTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            AUTO       | bwrap             | runc, since bwrap is not installed (package bubblewrap)
            AUTO       | bwrap runc        | keys with berth.worker.isolation=plain (--isolation plain for init and join). The cause: bwrap is not
            AUTO       | unshare ip        | functions cannot be isolated: install bubblewrap and iproute2
            PLAIN      | setsid unshare ip | none: functions are plain processes
            AUTO       | nft               | functions have no network access: nft is not installed
            AUTO       | mke2fs            | half of a function's memory, since no disk image can be mounted: mke2fs is not installed
            BUBBLEWRAP | bwrap             | berth.worker.isolation=bubblewrap does not work here: bwrap is not installed
            """)
    void shouldNameWhatIsMissing(
            final LauncherKind kind, final String missing, final String expected)
            throws IOException {
        Scripts.assumeHostCan(LauncherKind.RUNC);

        final String said = runWithout(missing, FallbackTest.class, kind.name());

        assertTrue(said.contains(expected), said);
    }

    @ParameterizedTest
    @CsvSource({"'', none: functions are plain processes", "1001, functions cannot be isolated"})
    void shouldFallBackOnlyInALocalClusterThatServesNoOtherUser(
            final String otherUsers, final String expected) throws IOException {
        final String said = runWithout("bwrap runc", InLocalCluster.class, otherUsers);

        assertTrue(said.contains(expected), said);
    }

    /** The worker of that test. */
    static final class InLocalCluster {
        private InLocalCluster() {}

        public static void main(final String[] arguments) {
            System.setProperty(LocalUsers.PROPERTY, arguments[0]);
            FallbackTest.main(new String[] {LauncherKind.AUTO.name()});
        }
    }

    @Test
    void shouldStartGuestsButNoSparesWithoutPerl(@TempDir final Path directory) throws IOException {
        Scripts.assumeHostCan(LauncherKind.BUBBLEWRAP);

        runWithout("perl", WithoutPerl.class, directory.toString());
    }

    /** The worker of that test. */
    static final class WithoutPerl {
        private WithoutPerl() {}

        public static void main(final String[] arguments) throws IOException {
            try (Scripts scripts = Scripts.of(LauncherKind.BUBBLEWRAP, Path.of(arguments[0]))) {
                final GuestSpec spec = scripts.spec("", Map.of());
                assertThrows(IOException.class, () -> scripts.spareFor(spec));
                assertFalse(scripts.launcher.canUseSpare(spec));
                assertEquals(
                        List.of(
                                "cold starts are slower, since spare sandboxes do not work here: perl is not installed (package perl-base)"),
                        scripts.warnings);
                assertEquals("worker", scripts.run(Scripts.ASK_WORKER));
            }
        }
    }

    private static String runWithout(
            final String missing, final Class<?> main, final String argument) throws IOException {
        assumeTrue(GuestUser.WORKER_IS_ROOT, "only root can make up a host");
        Scripts.assumePrograms(missing.split(" "));
        final String script =
                "for file in $(type -ap "
                        + missing
                        + "); do mount -n --bind /dev/null $file; done; exec "
                        + Programs.line(Scripts.java(main, argument));
        return Programs.run(List.of("unshare", "--mount", "bash", "-ec", script), "");
    }

    public static void main(final String[] arguments) {
        try {
            System.out.println(
                    Launchers.examine(
                            IsolationSettings.defaults()
                                    .withKind(LauncherKind.valueOf(arguments[0]))));
        } catch (final IOException refused) {
            System.out.println(refused.getMessage());
        }
    }
}
