package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.proof.harness.Harness;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;

/**
 * Sends requests to the host of a site, which the JDK's clients can neither resolve nor name in a
 * header.
 */
final class SiteRequests {
    private SiteRequests() {}

    /** Returns the whole response, beginning with its status line. */
    static String get(final String frontEnd, final String host, final String path)
            throws IOException {
        final URI address = URI.create(frontEnd);
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
            socket.setSoTimeout((int) Harness.LIMIT.toMillis());
            socket.getOutputStream()
                    .write(
                            ("GET "
                                            + path
                                            + " HTTP/1.1\r\nHost: "
                                            + host
                                            + "\r\nConnection: close\r\n\r\n")
                                    .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
