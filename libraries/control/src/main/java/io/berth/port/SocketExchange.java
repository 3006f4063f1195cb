package io.berth.port;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpPrincipal;
import io.berth.tls.IssuedCertificate;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;

/**
 * One request on a blocking connection. It reads only the HTTP/1.1 that control clients send, in
 * which a body has a stated length. One thread uses it at a time.
 */
final class SocketExchange extends HttpExchange {
    private static final int MAX_HEAD_BYTES = 32 << 10;
    private static final int MAX_HEADERS = 100;
    private static final Pattern REQUEST_LINE = Pattern.compile("([A-Z]+) (/\\S*) HTTP/1\\.[01]");
    private static final Pattern HEADER = Pattern.compile("([\\w-]+):(.*)");

    private final TimedSocket connection;
    private final InputStream in;
    private final OutputStream out;
    private final IssuedCertificate shown;
    private final Headers requestHeaders = new Headers();
    private final Headers responseHeaders = new Headers();
    private final String method;
    private final URI uri;

    /** A client of HTTP/1.0, such as a probe, may read until the connection closes. */
    private final boolean isLast;

    private final InputStream requestBody = new RequestBody();

    /** The buffer keeps small writes from becoming a chunk each. */
    private final OutputStream responseBody = new BufferedOutputStream(new ResponseBody());

    private int headBytes;
    private long unread;
    private long unwritten;
    private int status = -1;
    private boolean isChunked;
    private boolean isComplete;

    /** Null unless the response is deferred. */
    private HttpHandler responder;

    /** Reads the request up to its body. {@code shown} is null for clear text. */
    SocketExchange(
            final TimedSocket connection,
            final InputStream in,
            final OutputStream out,
            final IssuedCertificate shown)
            throws IOException {
        this.connection = connection;
        this.in = in;
        this.out = out;
        this.shown = shown;
        final Matcher request = REQUEST_LINE.matcher(readLine());
        require(request.matches());
        method = request.group(1);
        isLast = request.group().endsWith("1.0");
        int headers = 0;
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            final Matcher header = HEADER.matcher(line);
            require(header.matches() && ++headers <= MAX_HEADERS);
            requestHeaders.add(header.group(1), header.group(2).strip());
        }
        try {
            uri = URI.create(request.group(2));
            unread =
                    Long.parseLong(
                            String.join(
                                    ",",
                                    Objects.requireNonNullElse(
                                            requestHeaders.get("Content-Length"), List.of("0"))));
        } catch (final IllegalArgumentException ex) {
            throw new IOException("the request's path or length is malformed", ex);
        }
        require(unread >= 0 && !requestHeaders.containsKey("Transfer-Encoding"));
        consume(0);
    }

    private String readLine() throws IOException {
        final StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\r'; next = in.read()) {
            require(next >= 0 && ++headBytes <= MAX_HEAD_BYTES);
            line.append((char) next);
        }
        require(in.read() == '\n');
        return line.toString();
    }

    private static void require(final boolean isValid) throws IOException {
        if (!isValid) {
            throw new ProtocolException("the request is truncated or malformed");
        }
    }

    private void consume(final int bytes) {
        unread -= bytes;
        if (unread == 0) {
            connection.onRequestRead();
        }
    }

    private void send(final String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    IssuedCertificate shown() {
        return shown;
    }

    void defer(final CompletableFuture<?> awaited, final HttpHandler then) throws IOException {
        requestBody.skip(unread);
        responder = then;
        connection.awaited(awaited);
    }

    boolean isDeferred() {
        return responder != null;
    }

    void resume() throws IOException {
        final HttpHandler then = responder;
        responder = null;
        connection.awaited(null);
        then.handle(this);
    }

    /** Ends the response, and returns the connection's next request, or null if it has none. */
    SocketExchange next() throws IOException {
        close();
        requestBody.skip(unread);
        final boolean isKeptAlive =
                isComplete
                        && !isLast
                        && !responseHeaders.containsKey("Connection")
                        && !"close".equalsIgnoreCase(requestHeaders.getFirst("Connection"));
        return isKeptAlive && connection.awaitRequest(in)
                ? new SocketExchange(connection, in, out, shown)
                : null;
    }

    @Override
    public void sendResponseHeaders(final int code, final long length) throws IOException {
        if (status >= 0) {
            throw new IOException("the response has already started");
        }
        status = code;
        isChunked = length == 0;
        unwritten = Math.max(0, length);
        final StringBuilder head = new StringBuilder("HTTP/1.1 " + code + " \r\n");
        responseHeaders.forEach(
                (name, values) ->
                        values.forEach(value -> head.append(name + ": " + value + "\r\n")));
        send(
                head
                        + (isChunked
                                ? "Transfer-Encoding: chunked"
                                : "Content-Length: " + unwritten)
                        + "\r\n\r\n");
        if (isChunked) {
            out.flush();
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(responseBody);
    }

    @Override
    public Headers getRequestHeaders() {
        return requestHeaders;
    }

    @Override
    public Headers getResponseHeaders() {
        return responseHeaders;
    }

    @Override
    public URI getRequestURI() {
        return uri;
    }

    @Override
    public String getRequestMethod() {
        return method;
    }

    @Override
    public InputStream getRequestBody() {
        return requestBody;
    }

    @Override
    public OutputStream getResponseBody() {
        return responseBody;
    }

    @Override
    public int getResponseCode() {
        return status;
    }

    @Override
    public InetSocketAddress getRemoteAddress() {
        return (InetSocketAddress) connection.socket().getRemoteSocketAddress();
    }

    @Override
    public InetSocketAddress getLocalAddress() {
        return (InetSocketAddress) connection.socket().getLocalSocketAddress();
    }

    @Override
    public String getProtocol() {
        return "HTTP/1.1";
    }

    @Override
    public HttpPrincipal getPrincipal() {
        return null;
    }

    @Override
    public HttpContext getHttpContext() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Object getAttribute(final String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setAttribute(final String name, final Object value) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setStreams(final InputStream request, final OutputStream response) {
        throw new UnsupportedOperationException();
    }

    private final class RequestBody extends InputStream {
        @Override
        public int read() throws IOException {
            final byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(final byte[] bytes, final int offset, final int length) throws IOException {
            if (unread == 0) {
                return -1;
            }
            final int count = in.read(bytes, offset, (int) Math.min(length, unread));
            require(count >= 0);
            consume(count);
            return count;
        }
    }

    private final class ResponseBody extends OutputStream {
        @Override
        public void write(final int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(final byte[] bytes, final int offset, final int length)
                throws IOException {
            if (isChunked) {
                send(Integer.toHexString(length) + "\r\n");
                out.write(bytes, offset, length);
                send("\r\n");
            } else if (length <= unwritten) {
                out.write(bytes, offset, length);
                unwritten -= length;
            } else {
                throw new IOException("the response is longer than announced");
            }
        }

        @Override
        public void flush() throws IOException {
            out.flush();
        }

        @Override
        public void close() throws IOException {
            if (isChunked) {
                isChunked = false;
                send("0\r\n\r\n");
            }
            out.flush();
            isComplete = status >= 0 && unwritten == 0;
        }
    }
}
