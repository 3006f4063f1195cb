package io.berth.front.invoke;

import io.berth.aws.FunctionName;
import io.berth.client.InvokeOptions;
import io.berth.front.http.Request;
import io.berth.front.trace.CallTrace;
import io.berth.invoker.Invocation;
import io.berth.wire.CallAttributes;
import io.berth.wire.TraceHeader;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads what identifies a call from its HTTP request. */
public final class HttpInvocation {
    private static final Pattern ATTEMPT = Pattern.compile("\\battempt *= *(\\d{1,9})");
    private static final AsciiString SDK_REQUEST = AsciiString.cached("amz-sdk-request");
    private static final AsciiString PHP_INVOCATION_ID =
            AsciiString.cached("aws-sdk-invocation-id");

    private static final AsciiString KEY = AsciiString.cached("X-Berth-Key");

    private HttpInvocation() {}

    /**
     * Returns the sticky key of an Invoke or of a request for a function URL, or the empty text.
     */
    public static String keyOf(final Request request) {
        return request.headers().get(KEY, "");
    }

    /** Creates a call that carries the request's ID, trace ID and SDK invocation ID. */
    public static Invocation of(
            final Request request,
            final FunctionName function,
            final byte[] payload,
            final InvokeOptions options,
            final CallTrace trace) {
        final String traceId = request.headers().get(Request.TRACE_ID, "");
        final String sdkId = request.header(Request.SDK_INVOCATION_ID);
        final CallAttributes asked = options.attributes();
        final CallAttributes attributes =
                new CallAttributes(
                        request.id(),
                        function.arn(),
                        traceId.length() > TraceHeader.MAX_LENGTH ? "" : traceId,
                        asked.clientContext(),
                        asked.wantsLogTail(),
                        asked.identity(),
                        asked.tenantId());
        return new Invocation(
                function,
                payload,
                options.withAttributes(attributes),
                sdkId == null ? request.header(PHP_INVOCATION_ID) : sdkId,
                attemptOf(request),
                trace,
                request.passiveWatch());
    }

    /** Returns the attempt, or 0 if unknown. Some Ruby SDKs count from 0, so 1 may be a retry. */
    private static int attemptOf(final Request request) {
        final int attempt = attemptIn(request.header(SDK_REQUEST));
        return attempt == 1
                        && request.headers()
                                .get(HttpHeaderNames.USER_AGENT, "")
                                .contains("aws-sdk-ruby")
                ? 0
                : attempt;
    }

    private static int attemptIn(final String header) {
        final Matcher attempt = header == null ? null : ATTEMPT.matcher(header);
        return attempt != null && attempt.find() ? Integer.parseInt(attempt.group(1)) : 0;
    }
}
