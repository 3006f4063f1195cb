package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stalls and then unplugs the leader's host, whose worker has all sandboxes of the other hosts'
 * front ends.
 */
@Tag("long")
@Tag("release")
@Timeout(1_200)
class DeadHostTest {
    private static final String SET_UP = "export BERTH_WARM_UP_CALLS=0; ";
    private static final String TOKEN = "berth join berth-token-\\S+";
    private static final double SENT_WITHIN_S = 1;
    private static final double FAILED_WITHIN_S = 7;

    @TempDir private Path directory;
    private final List<TestHost> hosts = new ArrayList<>();

    @AfterEach
    void closeHosts() {
        CloseHelper.closeAll(hosts);
    }

    @Test
    void shouldFailOnlyTheCallsThatReachedTheDeadWorkerAndDoSoSoon() throws IOException {
        Program.require("pgrep");
        while (hosts.size() < 4) {
            hosts.add(new TestHost(directory, "022"));
        }
        final TestHost operator = hosts.get(3);
        TestHost.connect(hosts, operator);
        hosts.parallelStream().forEach(TestHost::install);
        final String printed =
                hosts.get(0).run(SET_UP + "berth init --hosts 10.0.0.1,10.0.0.2,10.0.0.3");
        final String join = find(printed, TOKEN);
        hosts.subList(1, 3).parallelStream().forEach(host -> host.run(SET_UP + join));
        final String joinAsOperator = find(printed.replace(join, ""), TOKEN);
        operator.run(joinAsOperator);
        operator.await("berth cluster step-down --to 0; echo succeeded", "succeeded");
        operator.run(
                """
            berth workers drain worker-10.0.0.2; berth workers drain worker-10.0.0.3
            printf 'import time\\ndef handler(event, context): time.sleep(0.3)' >f.py
            berth functions create marked-function --code f.py
            """);
        operator.copy("traffic.py");
        operator.run(
                find(operator.run("berth access-keys create"), "(export .*\n)+")
                        + "(AWS_EC2_METADATA_DISABLED=true /usr/bin/python3 traffic.py https://10.0.0.2:9000 https://10.0.0.3:9000; touch ended) >traffic 2>&1 &");
        awaitMoreCalls(operator, 30);

        hosts.get(0)
                .run(
                        "worker=$(pgrep -P $(cat /run/berth-worker.pid)); kill -STOP $worker; sleep 4.5; kill -CONT $worker");
        awaitMoreCalls(operator, 50);
        assertEquals("", operator.run("grep -v ' ok$' traffic || true"));

        operator.run(
                "berth workers undrain worker-10.0.0.2; berth workers undrain worker-10.0.0.3; berth cluster step-down --to 0");
        final double deathS =
                Double.parseDouble(operator.run("ip link set port0 down; date +%s.%N"));
        awaitMoreCalls(operator, 150);
        operator.await("touch stop; ls", "ended");

        final List<String> failed =
                operator.run("cat traffic").lines().filter(line -> !line.endsWith(" ok")).toList();
        assertFalse(failed.isEmpty(), "no call was open on the dead worker");
        assertEquals(
                List.of(),
                failed.stream().filter(line -> !isAllowed(line, deathS)).toList(),
                "the host died at " + deathS);
        operator.run("rm -r .config/berth/ca .config/berth/cells");
        assertFinds(
                operator.run(joinAsOperator),
                "the node at 10.0.0.1 does not respond",
                "The cluster is ready");
    }

    private static boolean isAllowed(final String line, final double deathS) {
        final String[] startAndEndS = line.split(" ");
        return line.contains("WORKER_LOST")
                && Double.parseDouble(startAndEndS[0]) <= deathS + SENT_WITHIN_S
                && Double.parseDouble(startAndEndS[1]) <= deathS + FAILED_WITHIN_S;
    }

    private static void awaitMoreCalls(final TestHost operator, final int calls) {
        final int wanted = Integer.parseInt(operator.run("wc -l <traffic").strip()) + calls;
        operator.await("test $(wc -l <traffic) -ge " + wanted + "; echo enough", "enough");
    }
}
