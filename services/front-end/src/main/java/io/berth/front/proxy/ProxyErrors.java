package io.berth.front.proxy;

import io.berth.front.http.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** The responses for a request that has no server's response. They reveal nothing of the server. */
public final class ProxyErrors {
    public static final int BAD_REQUEST = 400;
    static final int REQUEST_TIMEOUT = 408;

    /** The status that nginx logs for a caller who has left. A 5xx status would raise alerts. */
    public static final int CLIENT_CLOSED = 499;

    static final int BAD_GATEWAY = 502;
    public static final int GATEWAY_TIMEOUT = 504;

    static final String LEFT = "the caller has left";
    static final String REVOKED = "its key or its model was removed while it waited";
    static final String LEASE = "the front end has had no contact with the cluster for too long";

    static final String NO_RESPONSE = "the server did not respond in time";
    static final String SILENCE = "the stream was silent for too long";

    private ProxyErrors() {}

    /** Returns whether the reason for a failure is that the server has taken too long. */
    public static boolean isTimeout(final String reason) {
        return NO_RESPONSE.equals(reason) || SILENCE.equals(reason);
    }

    public static Response responseOf(final int status) {
        final String text =
                status == CLIENT_CLOSED
                        ? "Client Closed Request"
                        : HttpResponseStatus.valueOf(status).reasonPhrase();
        return Response.json(status, Map.of("message", text));
    }
}
