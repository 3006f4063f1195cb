package io.berth.ops.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/** Sends a GET to a local process, without the start-up time of an HTTP client. */
public final class HttpProbe {
    private static final int LIMIT_MS = 1_000;

    private HttpProbe() {}

    /** Returns the raw HTTP response, or an empty string if the request fails. */
    static String get(final InetSocketAddress address, final String path) {
        return get(address, path, LIMIT_MS);
    }

    /** Takes the timeout for the connection and for each read. */
    public static String get(
            final InetSocketAddress address, final String path, final int timeoutMs) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(address.getHostString(), address.getPort()), timeoutMs);
            socket.setSoTimeout(timeoutMs);
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (final IOException unreachable) {
            return "";
        }
    }
}
