package io.berth.client.warmup;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Just enough of an HTTP client to talk to this process's own servers. */
public final class BlockingHttp implements AutoCloseable {
    /** The end of Content-Length, which the two servers write in different cases. */
    private static final String LENGTH = "ength: ";

    private static final String END_OF_HEAD = "\r\n\r\n";

    private final Socket socket;
    private final byte[] input = new byte[4_096];
    private String unread = "";

    public BlockingHttp(final Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
    }

    public void send(final String requests) throws IOException {
        socket.getOutputStream().write(requests.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns the head and body of the next response, which must be a success. */
    public String receive() throws IOException {
        while (!unread.contains(END_OF_HEAD)) {
            read();
        }
        final int end =
                unread.indexOf(END_OF_HEAD)
                        + END_OF_HEAD.length()
                        + Integer.parseInt(valueAfter(unread, LENGTH));
        while (unread.length() < end) {
            read();
        }
        final String response = unread.substring(0, end);
        unread = unread.substring(end);
        if (!response.startsWith("HTTP/1.1 20")) {
            throw new IOException(response.replace("\r\n", " "));
        }
        return response;
    }

    /** Whether a response that has arrived but was not taken yet contains the text. */
    public boolean holds(final String text) {
        return unread.contains(text);
    }

    /** Returns the rest of the first line that contains the text. */
    public static String valueAfter(final String response, final String text) {
        final int start = response.indexOf(text) + text.length();
        return response.substring(start, response.indexOf('\r', start));
    }

    private void read() throws IOException {
        final int length = socket.getInputStream().read(input);
        if (length < 0) {
            throw new EOFException("the connection was closed");
        }
        unread += new String(input, 0, length, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
