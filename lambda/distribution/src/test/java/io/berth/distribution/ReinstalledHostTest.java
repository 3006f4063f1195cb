package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Repeats {@code berth init} on a host that has lost its disk, as a provisioning script would. */
@Tag("long")
@Timeout(900)
class ReinstalledHostTest {
    private static final String INIT = "berth init --roles node --hosts 10.0.0.1,10.0.0.2";

    @TempDir private Path directory;

    @Test
    void shouldNotEnterTheRunningClusterWithANewMasterKey() throws IOException {
        Program.require("pgrep");
        try (TestHost first = new TestHost(directory, "022");
                TestHost second = new TestHost(directory, "022")) {
            TestHost.connect(List.of(first, second), second);
            first.install();
            second.install();
            second.run(find(first.run(INIT), InstalledHosts.TOKEN) + " --roles node");
            first.run("kill $(cat /run/berth-*.pid)");
            first.await("pgrep -c -u berth", "^0");
            first.run("rm -r /etc/berth /var/lib/berth /var/log/berth-*.log .config");

            assertFinds(
                    first.run(2, INIT),
                    "\nberth: .* runs at 10.0.0.2:20110: .*'berth join --replace 10.0.0.1 TOKEN' here\n\\z");
            first.run("test ! -e /etc/berth; test ! -e /var/lib/berth");

            // The command cannot know of a cluster that is unreachable, so the node checks again.
            second.run("ip address delete 10.0.0.2/24 dev eth0");
            first.run(INIT);
            second.run("ip address add 10.0.0.2/24 dev eth0");
            for (final String service : List.of("node", "events")) {
                first.await(
                        "cat /var/log/berth-" + service + ".log", "so this host does not join it");
            }
            first.await("pgrep -c -u berth", "^0");
            first.run("! grep -e 'has fetched' -e 'follows node' /var/log/berth-*.log");
        }
    }
}
