package io.berth.front.http;

/** Gives code called by a blocking handler thread-local access to the current request. */
public final class CurrentRequest {
    private static final ThreadLocal<Request> CURRENT = new ThreadLocal<>();

    private CurrentRequest() {}

    static Response handle(final Request request, final Routes.BlockingHandler handler) {
        CURRENT.set(request);
        try {
            return handler.handle(request);
        } finally {
            CURRENT.remove();
        }
    }

    /** Returns the id of the request's access key; empty without a key or a request. */
    public static String accessKeyId() {
        final Request request = CURRENT.get();
        return request == null ? "" : request.caller().accessKeyId();
    }
}
