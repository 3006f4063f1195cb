package io.berth.worker.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;

/** Starts a bootstrap as a spare sandbox does, and then hands it its function. */
final class PlayedHandover {
    private static final int PATIENCE_MS = 30_000;

    private PlayedHandover() {}

    /** Returns false for a function whose own variables act when its process starts. */
    static boolean suits(final Map<String, String> own) {
        return own.keySet().stream().noneMatch(name -> name.matches("(PYTHON|NODE_|LANG|LC_).*"));
    }

    /** Has the effect of {@link ProcessBuilder#start}. */
    static Process start(final ProcessBuilder builder) throws IOException {
        final StringBuilder function = new StringBuilder();
        final Map<String, String> environment = builder.environment();
        environment.forEach((name, value) -> function.append(name + "=" + value + "\0"));
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout(PATIENCE_MS);
            environment.keySet().retainAll(List.of("PATH", "LANG"));
            environment.put("TZ", ":UTC");
            environment.put("_BERTH_SPARE", "1");
            environment.put("AWS_LAMBDA_RUNTIME_API", "127.0.0.1:" + server.getLocalPort());
            final Process process = builder.directory(new File("/")).start();
            try (Socket spare = server.accept()) {
                spare.setSoTimeout(PATIENCE_MS);
                assertEquals(0, spare.getInputStream().read(), "it is warm");
                spare.getOutputStream().write((function + "\0").getBytes(UTF_8));
                assertEquals(0, spare.getInputStream().read(), "it confirms");
                return process;
            } catch (final IOException | AssertionError failed) {
                process.destroyForcibly();
                throw failed;
            }
        }
    }
}
