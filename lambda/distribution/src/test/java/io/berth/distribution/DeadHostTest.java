package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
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

    private static final double SENT_WITHIN_S = 1;
    private static final double FAILED_WITHIN_S = 7;

    @TempDir private Path directory;
    private InstalledHosts cluster;

    @AfterEach
    void closeHosts() {
        CloseHelper.close(cluster);
    }

    @Test
    void shouldFailOnlyTheCallsThatReachedTheDeadWorkerAndDoSoSoon() throws IOException {
        cluster = new InstalledHosts(directory, 3);
        final TestHost operator = cluster.operator();
        final String joinAsOperator = cluster.create("");

        operator.await("berth cluster step-down --to 0; echo succeeded", "succeeded");
        operator.run(
                """
            berth workers drain worker-10.0.0.2; berth workers drain worker-10.0.0.3
            printf 'import time\\ndef handler(event, context): print(f"ran {event}."); time.sleep(0.3)' >f.py
            berth functions create marked-function --code f.py
            """);
        cluster.createAccessKey();
        cluster.startTraffic("$AWS_CA_BUNDLE");

        cluster.server(1)
                .run(
                        "worker=$(pgrep -P $(cat /run/berth-worker.pid)); kill -STOP $worker; sleep 4.5; kill -CONT $worker");
        cluster.awaitMoreCalls(50);
        assertEquals("", operator.run("grep -v ' ok$' traffic || true"));

        operator.run(
                "berth workers undrain worker-10.0.0.2; berth workers undrain worker-10.0.0.3; berth cluster step-down --to 0");
        final double deathS =
                Double.parseDouble(operator.run("ip link set port0 down; date +%s.%N"));
        cluster.awaitMoreCalls(150);
        final List<String> failed = cluster.endTraffic();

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
        assertNoCallRanTwice(operator);
    }

    /** Calls have even numbers. Events, which are retried, have odd ones. */
    private static void assertNoCallRanTwice(final TestHost operator) {
        final String runs =
                "berth logs marked-function -n 10000 --filter ran | grep -o 'ran [0-9]*[02468][.]' | sort";
        operator.run("ip link set port0 up");
        // Only the worker that was unplugged has run the first call.
        operator.await(runs, "ran 0[.]");
        assertEquals("", operator.run(runs + " | uniq -d"));
    }

    private static boolean isAllowed(final String line, final double deathS) {
        final String[] startAndEndS = line.split(" ");
        return line.contains("WORKER_LOST")
                && Double.parseDouble(startAndEndS[0]) <= deathS + SENT_WITHIN_S
                && Double.parseDouble(startAndEndS[1]) <= deathS + FAILED_WITHIN_S;
    }
}
