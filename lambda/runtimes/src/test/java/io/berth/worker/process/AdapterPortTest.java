package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.SandboxOptions;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Web adapters in sandboxes that share the host's ports. */
@Tag("long")
@Tag("concurrent")
class AdapterPortTest extends RealProcesses {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String EXTENSION =
            """
            #!/usr/bin/env python3
            import http.client, os, sys
            api = http.client.HTTPConnection(os.environ["AWS_LAMBDA_RUNTIME_API"])
            api.request("POST", "/2020-01-01/extension/register", '{"events": []}', {"Lambda-Extension-Name": os.path.basename(sys.argv[0])})
            reply, key = api.getresponse(), "Lambda-Extension-Identifier"
            reply.read()
            api.request("GET", "/2020-01-01/extension/event/next", None, {key: reply.headers[key]})
            api.getresponse()
            """;

    @Override
    String moreSettings() {
        return "berth.worker.isolation=plain\n";
    }

    @Test
    void shouldStartAnAdapterOnlyWhileNoProgramOrSandboxHasItsPort() throws IOException {
        final int port;
        try (ServerSocket other = new ServerSocket(0, 1, LOOPBACK)) {
            port = other.getLocalPort();
            assertRefused(port);
            startWith("monitor", port).started().close();
        }
        try (Box first = startWith("lambda-adapter", port)) {
            first.started();
            assertRefused(port);
        }
        driver.await(() -> isUnclaimed(port));
        startWith("lambda-adapter", port).started().close();
    }

    private void assertRefused(final int port) throws IOException {
        assertHas(
                startWith("lambda-adapter", port).problem().text(),
                "port " + port + " of the function's web adapter is not free");
    }

    private static boolean isUnclaimed(final int port) {
        try (DatagramSocket socket = new DatagramSocket(port, LOOPBACK)) {
            return socket.isBound();
        } catch (final IOException claimed) {
            return false;
        }
    }

    private Box startWith(final String extension, final int port) throws IOException {
        final Layer layer = layer(Map.of("extensions/" + extension, EXTENSION.getBytes(UTF_8)));
        return start(
                FunctionRuntime.PYTHON,
                "f.h",
                Map.of("f.py", "def h(e, c): pass".getBytes(UTF_8)),
                1,
                Map.of("PORT", "" + port),
                SandboxOptions.DEFAULTS.with(o -> o.layers = List.of(layer)));
    }
}
