package io.berth.wire;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * What travels with a call beside its payload, from caller to sandbox. A worker of schema version 1
 * runs the call without them. An empty text means none. Texts are the caller's and may hold any
 * character.
 *
 * @param requestId by which the function and its log know the call; at most 128 bytes of UTF-8.
 * @param invokedArn as the caller named the function; at most 512 bytes.
 * @param traceId at most 1,024 bytes.
 * @param clientContext at most 4,096 bytes.
 * @param wantsLogTail the result is to bring the end of what the run printed.
 * @param identity of a request that its maker may send more than once.
 */
public record CallAttributes(
        String requestId,
        String invokedArn,
        String traceId,
        String clientContext,
        boolean wantsLogTail,
        Attempt identity) {
    /** Of a call that has none. */
    public static final CallAttributes NONE =
            new CallAttributes("", "", "", "", false, Attempt.NONE);

    /**
     * An attempt at a request that is to run once.
     *
     * @param request by {@code Look.requestOf}.
     * @param roster the newest that the caller knew when the attempt reached it.
     * @param number from 1.
     */
    public record Attempt(long request, long roster, int number) {
        /** The request has no identity. */
        public static final Attempt NONE = new Attempt(0, 0, 0);
    }

    /**
     * @throws IllegalArgumentException if a text is too long.
     */
    public CallAttributes {
        check("request id", requestId, 128);
        check("invoked ARN", invokedArn, 512);
        check("trace id", traceId, 1_024);
        check("client context", clientContext, 4_096);
        Objects.requireNonNull(identity, "identity");
    }

    /** The same with this request id. */
    public CallAttributes withRequestId(final String id) {
        return new CallAttributes(id, invokedArn, traceId, clientContext, wantsLogTail, identity);
    }

    /** The same with this ARN. */
    public CallAttributes withInvokedArn(final String arn) {
        return new CallAttributes(requestId, arn, traceId, clientContext, wantsLogTail, identity);
    }

    /** The same with this trace id. */
    public CallAttributes withTraceId(final String id) {
        return new CallAttributes(requestId, invokedArn, id, clientContext, wantsLogTail, identity);
    }

    /** The same with this client context. */
    public CallAttributes withClientContext(final String context) {
        return new CallAttributes(requestId, invokedArn, traceId, context, wantsLogTail, identity);
    }

    /** The same, asking for the end of the log or not. */
    public CallAttributes withLogTail(final boolean wanted) {
        return new CallAttributes(requestId, invokedArn, traceId, clientContext, wanted, identity);
    }

    /** The same with this identity. */
    public CallAttributes withIdentity(final Attempt attempt) {
        return new CallAttributes(
                requestId, invokedArn, traceId, clientContext, wantsLogTail, attempt);
    }

    private static void check(final String what, final String text, final int most) {
        if (text.length() > most / 3 && text.getBytes(StandardCharsets.UTF_8).length > most) {
            throw new IllegalArgumentException(what + " must have at most " + most + " bytes");
        }
    }
}
