package io.berth.proof.outage;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * A host and path that every front end serves. Requests use a plain socket, because Java's HTTP
 * clients retry some of them and do not let a caller set the host.
 */
record Endpoint(String host, String path) {
    private static final int TIMEOUT_MS = 60_000;
    private static final int QUOTED_LENGTH = 200;

    /** A response, or the status 0 and the reason if there was none. */
    record Reply(int status, String body) {
        @Override
        public String toString() {
            return status + " " + body.substring(0, Math.min(body.length(), QUOTED_LENGTH));
        }
    }

    Endpoint(final String path) {
        this("localhost", path);
    }

    Reply get(final URI frontEnd) {
        return send(frontEnd, "GET", "", "");
    }

    /** Posts JSON. Each line of {@code headers} ends with CRLF. */
    Reply post(final URI frontEnd, final String headers, final String json) {
        return send(frontEnd, "POST", headers + "Content-Type: application/json\r\n", json);
    }

    private Reply send(
            final URI frontEnd, final String method, final String headers, final String body) {
        final String request =
                "%s %s HTTP/1.0\r\nHost: %s\r\n%sContent-Length: %s\r\n\r\n%s"
                        .formatted(method, path, host, headers, body.length(), body);
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(frontEnd.getHost(), frontEnd.getPort()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            final String[] parts =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                            .split("\r\n\r\n", 2);
            return parts.length < 2
                    ? new Reply(0, "the connection was closed")
                    : new Reply(Integer.parseInt(parts[0].split(" ")[1]), parts[1]);
        } catch (final IOException ex) {
            return new Reply(0, ex.toString());
        }
    }
}
