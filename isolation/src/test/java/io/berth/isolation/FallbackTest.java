package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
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
            AUTO       | bwrap runc        | none: functions are plain processes
            AUTO       | setsid unshare ip | none: functions are plain processes
            AUTO       | nft               | functions have no network access: nft is not installed
            AUTO       | mke2fs            | half of a function's memory, since no disk image can be mounted: mke2fs is not installed
            BUBBLEWRAP | bwrap             | berth.worker.isolation=bubblewrap does not work here: bwrap is not installed
            """)
    void shouldNameWhatIsMissing(
            final LauncherKind kind, final String missing, final String expected)
            throws IOException {
        assumeTrue(GuestUser.WORKER_IS_ROOT, "only root can make up a host");
        Scripts.assumeHostCan(LauncherKind.RUNC);
        Scripts.assumePrograms(missing.split(" "));
        final String script =
                "for file in $(type -ap "
                        + missing
                        + "); do mount -n --bind /dev/null $file; done; exec "
                        + Programs.line(
                                Scripts.java(
                                        System.getProperty("java.class.path"),
                                        FallbackTest.class,
                                        kind.name()));

        final String said = Programs.run(List.of("unshare", "--mount", "bash", "-ec", script), "");

        assertTrue(said.contains(expected), said);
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
