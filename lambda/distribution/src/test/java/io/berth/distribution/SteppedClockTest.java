package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sets the clock under a running cluster, as a time service does after a boot. */
@Tag("long")
@Timeout(600)
class SteppedClockTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {30, -30})
    void shouldDateChangesByTheNewTimeAndKeepItsLeader(final int days) throws IOException {
        Program.require("cc");
        try (TestHost host = new TestHost(directory, "022")) {
            host.install();
            host.copy("stepped-clock.c");
            host.run(
                    "cc -shared -fPIC -DDAYS=%s -o /usr/lib/stepped-clock.so stepped-clock.c"
                            .formatted(days));
            host.run(
                    "LD_PRELOAD=/usr/lib/stepped-clock.so berth cluster start --workers 1 --event-members 0 --warm-up 0s --failover-profile patient");
            final String terms = "cat .berth/node-*/*.log | grep -o 'leads in term [0-9]*'";
            host.await(terms, "leads");
            final String before = host.run(terms);

            host.run("touch /run/stepped");
            host.await("cat .berth/node-*/*.log | grep -c 'clock jumped'", "3");
            host.run("berth tenants set shop --concurrency 500");

            final Instant dated = Instant.parse(find(host.run("berth audit | grep shop"), "\\S+"));
            assertEquals(days, Math.round(Duration.between(Instant.now(), dated).toHours() / 24.0));
            assertEquals(before, host.run(terms));
            assertFinds(
                    host.run("berth cluster step-down; berth functions create f; berth invoke f 1"),
                    "returned");
        }
    }
}
