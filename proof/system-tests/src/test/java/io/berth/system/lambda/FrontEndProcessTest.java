package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("concurrent")
class FrontEndProcessTest {
    private static final String INVOKE = "/2015-03-31/functions/none/invocations";

    @Test
    void shouldOutliveASilentClusterAKillAndTheLossOfItsPort() throws IOException {
        try (TestCluster cluster =
                TestCluster.of(
                        oneNode()
                                .workers(0)
                                .frontEnds(1)
                                .frontEndProperty("berth.front.begin.timeout", "2s"))) {
            cluster.node(0).signal(Signal.STOP);
            cluster.await("a refusal", () -> status(cluster, "POST", INVOKE) == 500);
            cluster.await(
                    "it not to be ready", () -> status(cluster, "GET", "/ready?strict") == 503);
            assertEquals(200, status(cluster, "GET", "/ready"));
            assertEquals(200, status(cluster, "GET", "/live"));
            cluster.node(0).signal(Signal.CONT);
            cluster.local().frontEnds().awaitReady();

            final LocalProcess process = cluster.frontEnd(0);
            final int port = cluster.port(0);
            process.signal(Signal.KILL);
            cluster.await(
                    "its port to be free", () -> !process.isRunning() && FreePorts.isFree(port));
            try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                process.start();
                cluster.await("its end", () -> process.exitCode().isPresent());
                assertEquals(3, process.exitCode().getAsInt(), process::lastLogLine);
                cluster.restartFrontEnds();
            }
            cluster.await("an answer of the cluster", () -> status(cluster, "POST", INVOKE) == 404);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAskForAnAccessKeyOnceTheClusterRequiresKeys(final boolean hasUnreadKey) {
        try (TestCluster cluster = TestCluster.of(oneNode().workers(0).frontEnds(1))) {
            final String dir = cluster.directory().toString();
            final String url = cluster.url(0);
            if (hasUnreadKey) {
                assertSays("AWS_ACCESS_KEY_ID", "front-end add-key --dir", dir);
            }
            assertSays("still accepts every user", "keys require --ingress", cluster.ingress());
            cluster.await("an answer of the cluster", () -> status(cluster, "POST", INVOKE) == 404);

            assertSays(url + " asks for an access key", "keys require --dir", dir);
            assertEquals(403, status(cluster, "POST", INVOKE));
            cluster.local().frontEnds().awaitReady();

            assertSays("still asks", "keys require --undo --dir", dir);
            assertEquals(403, status(cluster, "POST", INVOKE));
        }
    }

    private static void assertSays(final String part, final String words, final String last) {
        assertHas(BERTH.ok(words, last), part);
    }

    private static int status(final TestCluster cluster, final String method, final String path) {
        return Http.request(method, cluster.url(0) + path, "").send().statusCode();
    }
}
