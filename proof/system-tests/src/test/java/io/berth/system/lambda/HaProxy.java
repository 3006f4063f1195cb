package io.berth.system.lambda;

import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** HAProxy before front ends, set up as the manual says. */
final class HaProxy implements AutoCloseable {
    private static final String SETTINGS =
            """
            global
              maxconn 200
            defaults
              mode http
              option redispatch 1
              timeout connect 5s
              timeout client 16m
              timeout server 16m
            listen berth
              bind 127.0.0.1:%d
              balance roundrobin
              option httpchk GET /ready
              timeout check 30s
            """;

    private final Process process;
    private final int port;

    HaProxy(final Path directory, final String... urls) throws IOException {
        port = new FreePorts().next();
        final StringBuilder settings = new StringBuilder(SETTINGS.formatted(port));
        for (int i = 0; i < urls.length; i++) {
            settings.append(
                    "  server front-%d %s check inter 1s%n"
                            .formatted(i, URI.create(urls[i]).getAuthority()));
        }
        final Path file = Files.writeString(directory.resolve("haproxy.cfg"), settings);
        process =
                Program.of("", program(), "-db", "-f", file)
                        .start(directory.resolve("haproxy.log"));
    }

    /** Skips the test where there is none. */
    static String program() {
        return Program.require("haproxy");
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    boolean listens() {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            return socket.isConnected();
        } catch (final IOException notYet) {
            return false;
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
