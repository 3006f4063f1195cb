package io.berth.front.invoke;

import io.berth.client.InvokeOptions;
import io.berth.front.cell.FunctionName;
import io.berth.front.http.Request;
import io.berth.wire.CallAttributes;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A call that a request asks for.
 *
 * @param sdkInvocationId {@code amz-sdk-invocation-id}, the same in each attempt; null: it has
 *     none.
 * @param attempt by {@code amz-sdk-request}, from 1; 0: it does not say.
 */
public record Invocation(
        FunctionName function,
        byte[] payload,
        InvokeOptions options,
        String sdkInvocationId,
        int attempt) {
    private static final Pattern ATTEMPT = Pattern.compile("\\battempt *= *(\\d{1,9})");

    private static final int MAX_TRACE_ID = 512;

    /** With the request's id, its trace id, and the identity that its SDK has given it. */
    public static Invocation of(
            final Request request,
            final FunctionName function,
            final byte[] payload,
            final InvokeOptions options) {
        final Matcher attempt = ATTEMPT.matcher(request.headers().get("amz-sdk-request", ""));
        final String traceId = request.headers().get("X-Amzn-Trace-Id", "");
        final CallAttributes attributes =
                options.attributes()
                        .withRequestId(request.id())
                        .withInvokedArn(function.arn())
                        .withTraceId(traceId.length() > MAX_TRACE_ID ? "" : traceId);
        return new Invocation(
                function,
                payload,
                options.withAttributes(attributes),
                request.header(Request.SDK_INVOCATION_ID),
                attempt.find() ? Integer.parseInt(attempt.group(1)) : 0);
    }

    public Invocation withOptions(final InvokeOptions other) {
        return new Invocation(function, payload, other, sdkInvocationId, attempt);
    }

    /** As clients of the cell say it: {@code tenant/NAME[:QUALIFIER]}. */
    public String target() {
        return function.tenant() + '/' + function.inCell();
    }
}
