package io.berth.distribution;

import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Output;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive and the Debian package of the balancer alone. */
@Tag("long")
class BalancerPackageTest {
    private static final Path ARCHIVE = Path.of(System.getProperty("archive"));
    private static final Path DEB = Path.of(System.getProperty("deb"));

    /** Half of the archive of the whole product. */
    private static final long MAX_BYTES = 54_000_000;

    @TempDir private Path directory;

    @Test
    void shouldBeSmallAndHoldNoneOfThePlatform() throws IOException {
        assertTrue(Files.size(ARCHIVE) <= MAX_BYTES, Files.size(ARCHIVE) + " bytes");
        assertLacks(
                Program.of("tar -tzf", ARCHIVE).ok(),
                "lib/lambda-",
                "lib/aws-lambda",
                "lib/event-",
                "lib/rocksdb",
                "lib/kafka",
                "berth-events.service");
    }

    @Test
    void shouldRunALocalClusterWithoutAnEventStore() {
        Program.of("tar --strip-components=1 -xzf", ARCHIVE).in(directory).ok();
        try {
            assertLacks(
                    run("bin/berth cluster start --nodes 1 --workers 1 --warm-up 0s")
                            .exits(0)
                            .text(),
                    "event",
                    "warning");
            run("bin/berth functions create probe").ok();
            run("bin/berth functions set probe --reserved 2").ok();
            run("bin/berth invoke probe").ok();
            run("bin/berth functions describe probe").exits(0).has("reserved concurrency     2");
            run("bin/berth cluster backup --to backup").ok();
            run("bin/berth functions delete probe").ok();
        } finally {
            run("bin/berth cluster stop --delete");
        }
    }

    @Test
    void shouldNameThePackageThatHasThePlatform() {
        Program.require("dpkg-deb");
        Program.of("dpkg-deb --extract", DEB, directory).ok();

        final String help =
                run("usr/bin/berth --help")
                        .exits(0)
                        .has("  servers ", "  soak ", "  failover ")
                        .out();

        assertLacks(help, "  deploy ", "  events ");
        assertLacks(
                run("usr/bin/berth functions create --help")
                        .exits(0)
                        .has("greeter --handler")
                        .out(),
                "hello --code",
                "report --image");
        run("usr/bin/berth demo").exits(2).has("the packages berth and berth-tools");
        for (final String line :
                List.of(
                        "berth deploy",
                        "berth help deploy",
                        "berth-service events",
                        "berth-service tmp")) {
            run("usr/bin/" + line).failsInOneLine(2, "install the package 'berth'");
        }
    }

    private Output run(final String line) {
        return Program.of("env " + line)
                .in(directory)
                .variable("HOME", directory)
                .variable("BERTH_JAVA_HOME", System.getProperty("java.home"))
                .within(Duration.ofMinutes(3))
                .run();
    }
}
