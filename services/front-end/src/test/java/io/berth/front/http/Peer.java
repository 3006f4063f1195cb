package io.berth.front.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A client that says exactly the bytes that a test wants. */
public final class Peer implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;

    public record Answer(int status, Map<String, String> headers, String body) {
        /** Such as {@code 404 ResourceNotFoundException}, or {@code 200} and the body. */
        public String summary() {
            return status + " " + headers.getOrDefault("x-amzn-ErrorType", body);
        }
    }

    Peer(final Socket socket, final int port) throws IOException {
        this.socket = socket;
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(30_000);
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        in = new BufferedInputStream(socket.getInputStream());
    }

    /**
     * @param line method and target.
     */
    public static String request(final String line, final String body, final String... headers) {
        return line
                + " HTTP/1.1\r\n"
                + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining())
                + "Content-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    /** A byte for each character. */
    public Peer send(final String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return this;
    }

    /** Ends what it sends, and still reads. */
    Peer shutDownOutput() throws IOException {
        socket.shutdownOutput();
        return this;
    }

    /** Closes so that the server can tell it from the end of the input. */
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    public Answer head() throws IOException {
        final int status = Integer.parseInt(line().split(" ")[1]);
        final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = line(); !line.isEmpty(); line = line()) {
            final String[] parts = line.split(": ", 2);
            headers.put(parts[0], parts[1]);
        }
        return new Answer(status, headers, "");
    }

    public Answer answer() throws IOException {
        final Answer head = head();
        final int length = Integer.parseInt(head.headers.getOrDefault("Content-Length", "0"));
        return new Answer(head.status, head.headers, new String(in.readNBytes(length), UTF_8));
    }

    String line() throws IOException {
        final StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException(line.toString());
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    /** All until the server closes. */
    public String rest() throws IOException {
        return new String(in.readAllBytes(), UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
