package io.berth.system.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One end of a TCP connection, for tests that write HTTP by hand. In its texts, | stands for CRLF.
 */
final class Wire implements AutoCloseable {
    private static final int LIMIT_MS = 30_000;

    final Socket socket;
    final InputStream in;

    Wire(final Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(LIMIT_MS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Connects to a front end, and sends the head of a request for a site. */
    static Wire request(final int port, final String site, final String line, final String headers)
            throws IOException {
        return new Wire(new Socket(InetAddress.getLoopbackAddress(), port))
                .send(line + " HTTP/1.1|Host: " + site + ".default.localhost|" + headers + "|");
    }

    static boolean isListening(final int port) {
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return probe.isConnected();
        } catch (final IOException refused) {
            return false;
        }
    }

    Wire send(final String text) throws IOException {
        socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(ISO_8859_1));
        return this;
    }

    /** Reads up to and including this text. */
    String until(final String end) throws IOException {
        final String sought = end.replace("|", "\r\n");
        final StringBuilder text = new StringBuilder();
        while (text.length() < sought.length()
                || text.indexOf(sought, text.length() - sought.length()) < 0) {
            final int next = in.read();
            if (next < 0) {
                throw new EOFException("'" + end + "' did not follow '" + text + "'");
            }
            text.append((char) next);
        }
        return text.toString().replace("\r\n", "|");
    }

    String head() throws IOException {
        return until("||");
    }

    /** Reads until the other end closes. */
    String rest() throws IOException {
        return new String(in.readAllBytes(), ISO_8859_1).replace("\r\n", "|");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    /** What a server does with one connection. */
    interface Script {
        void run(Wire caller) throws Exception;
    }

    private interface Work {
        void run() throws Exception;
    }

    /** A server with a thread for each connection. It ignores connections without a request. */
    static final class Server implements AutoCloseable {
        final AtomicInteger connections = new AtomicInteger();
        private final ServerSocket listener;

        Server(final Script script) throws IOException {
            this("127.0.0.1", script);
        }

        Server(final String host, final Script script) throws IOException {
            listener = new ServerSocket(0, 4_096, InetAddress.getByName(host));
            daemon(
                    () -> {
                        while (true) {
                            final Wire caller = new Wire(listener.accept());
                            daemon(() -> serve(caller, script));
                        }
                    });
        }

        private void serve(final Wire caller, final Script script) throws Exception {
            try (caller) {
                caller.in.mark(1);
                if (caller.in.read() >= 0) {
                    caller.in.reset();
                    connections.incrementAndGet();
                    script.run(caller);
                }
            }
        }

        private static void daemon(final Work work) {
            final Thread thread =
                    new Thread(
                            () -> {
                                try {
                                    work.run();
                                } catch (final Exception ignored) {
                                    // The caller's side of a test notices what is missing.
                                }
                            });
            thread.setDaemon(true);
            thread.start();
        }

        String address() {
            return listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }
}
