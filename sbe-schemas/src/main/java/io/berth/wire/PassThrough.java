package io.berth.wire;

/**
 * The payload and the result of a call that passes an HTTP request through to an attached server.
 *
 * <p>The payload is {@link #MARK}, the method, a space and the target, a CRLF, the header lines, an
 * empty line and the body. The result is the status, a CRLF, the header lines, an empty line and
 * the body. Heads are in ISO 8859-1, and have no header that belongs to one connection.
 *
 * <p>An Invoke that names a path is {@link #MARK}, the path, a line feed and the payload. Its
 * result is that of any Invoke.
 */
public final class PassThrough {
    /** The code of a function whose servers take the requests of routes as HTTP, not as events. */
    public static final String CODE = "http";

    /** The first byte of a request, with which no JSON text begins. */
    public static final byte MARK = 0;

    /** The content type of a result that arrives in one piece. */
    public static final String WHOLE = "message/http";

    /** The content type of a result whose body follows its head in parts. */
    public static final String STREAMED = "message/http; streamed";

    /**
     * The error type of a request that the worker refuses to send, such as one that leaves its
     * server's path.
     */
    public static final String INVALID = "Server.InvalidRequest";

    /** The longest head of a response, in bytes. */
    public static final int MAX_HEAD = 32 << 10;

    private PassThrough() {}

    public static boolean isRequest(final byte[] payload) {
        return payload.length > 0 && payload[0] == MARK && !hasPath(payload);
    }

    /** Returns whether the payload is that of an Invoke which names a path. */
    public static boolean hasPath(final byte[] payload) {
        return payload.length > 1 && payload[0] == MARK && payload[1] == '/';
    }

    /** Returns the index after the empty line that ends a head, or -1 if there is none. */
    public static int endOfHead(final byte[] message) {
        for (int i = 3; i < message.length; i++) {
            if (message[i] == '\n'
                    && message[i - 1] == '\r'
                    && message[i - 2] == '\n'
                    && message[i - 3] == '\r') {
                return i + 1;
            }
        }
        return -1;
    }
}
