package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Harness;
import io.berth.system.Said;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("waiting")
class FrontEndProcessTest {
    private static final String INVOKE = "/2015-03-31/functions/none/invocations";

    @Test
    void shouldOutliveASilentCellAKillAndTheLossOfItsPort() throws IOException {
        try (LambdaCluster cell =
                new LambdaCluster(
                        new LocalClusterContext()
                                .nodes(1)
                                .workers(0)
                                .frontEnds(1)
                                .frontEndProperty("berth.front.begin.timeout", "2s"))) {
            cell.cluster().node(0).signal(Signal.STOP);
            cell.await("a refusal", () -> status(cell, "POST", INVOKE) == 500);
            cell.await("it not to be ready", () -> status(cell, "GET", "/ready?strict") == 503);
            assertEquals(200, status(cell, "GET", "/ready"));
            assertEquals(200, status(cell, "GET", "/live"));
            cell.cluster().node(0).signal(Signal.CONT);
            cell.cluster().frontEnds().awaitReady();

            final LocalProcess process = cell.frontEnd(0);
            final int port = URI.create(cell.url(0)).getPort();
            process.signal(Signal.KILL);
            cell.await("its port to be free", () -> !process.isRunning() && FreePorts.isFree(port));
            try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                process.start();
                cell.await("its end", () -> process.exitCode().isPresent());
                assertEquals(3, process.exitCode().getAsInt(), process::lastLogLine);
                cell.restartFrontEnds();
            }
            cell.await("an answer of the cell", () -> status(cell, "POST", INVOKE) == 404);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAskForAnAccessKeyOnceTheCellRequiresKeys(final boolean hasUnreadKey) {
        try (LambdaCluster cell =
                new LambdaCluster(new LocalClusterContext().nodes(1).workers(0).frontEnds(1))) {
            final String dir = cell.cluster().directory().toString();
            final String url = cell.url(0);
            if (hasUnreadKey) {
                assertSays("AWS_ACCESS_KEY_ID", "front-end add-key --dir", dir);
            }
            assertSays(
                    "still accepts every user", "keys require --ingress", cell.cluster().ingress());
            cell.await("an answer of the cell", () -> status(cell, "POST", INVOKE) == 404);

            assertSays(url + " asks for an access key", "keys require --dir", dir);
            assertEquals(403, status(cell, "POST", INVOKE));
            cell.cluster().frontEnds().awaitReady();

            assertSays("still asks", "keys require --undo --dir", dir);
            assertEquals(403, status(cell, "POST", INVOKE));
        }
    }

    private static void assertSays(final String part, final String words, final String last) {
        final Said said = Said.run(words, last);
        assertTrue(said.code() == 0 && said.out().contains(part), said::toString);
    }

    private static int status(final LambdaCluster cell, final String method, final String path) {
        try {
            final HttpURLConnection call =
                    (HttpURLConnection)
                            URI.create(cell.url(0) + path).toURL().openConnection(Proxy.NO_PROXY);
            call.setRequestMethod(method);
            call.setReadTimeout((int) Harness.LIMIT.toMillis());
            final int status = call.getResponseCode();
            call.disconnect();
            return status;
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
