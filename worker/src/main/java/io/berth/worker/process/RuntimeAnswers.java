package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.wire.CallAttributes;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.SandboxSpec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.util.HexFormat;
import java.util.UUID;

/** What the Runtime API answers. Names of headers are spelled as Lambda does: scripts grep them. */
final class RuntimeAnswers {
    /** Some clients read the body of a 202. */
    private static final byte[] OK = "{\"status\":\"OK\"}".getBytes(UTF_8);

    private static final String ARN =
            "arn:aws:lambda:" + Runtimes.REGION + ":000000000000:function:";
    private static final AsciiString TYPE = AsciiString.cached("Content-Type");
    private static final AsciiString JSON = AsciiString.cached("application/json");
    private static final AsciiString LENGTH = AsciiString.cached("Content-Length");
    private static final AsciiString REQUEST_ID =
            AsciiString.cached("Lambda-Runtime-Aws-Request-Id");
    private static final AsciiString DEADLINE = AsciiString.cached("Lambda-Runtime-Deadline-Ms");
    private static final AsciiString INVOKED_ARN =
            AsciiString.cached("Lambda-Runtime-Invoked-Function-Arn");
    private static final AsciiString INVOCATION_ID = AsciiString.cached("Berth-Invocation-Id");

    private RuntimeAnswers() {}

    static FullHttpResponse ok(final HttpResponseStatus status) {
        return json(status, OK);
    }

    static FullHttpResponse refusal(
            final HttpResponseStatus status, final String type, final String message) {
        return json(status, FunctionError.of(type, message).body());
    }

    static FullHttpResponse outOfOrder(final String message) {
        return refusal(HttpResponseStatus.FORBIDDEN, "InvalidStateTransition", message);
    }

    static FullHttpResponse event(final SandboxSpec spec, final Run run, final ByteBuf payload) {
        final CallAttributes given = run.attributes();
        final FullHttpResponse answer = json(HttpResponseStatus.OK, payload);
        answer.headers()
                .add(REQUEST_ID, run.requestId())
                .add(
                        DEADLINE,
                        Long.toString(System.currentTimeMillis() + run.remainingNs() / 1_000_000))
                .add(
                        INVOKED_ARN,
                        ascii(
                                given.invokedArn().isBlank()
                                        ? ARN + spec.name()
                                        : given.invokedArn()))
                .add(INVOCATION_ID, Long.toString(run.invocationId()));
        if (!given.traceId().isEmpty()) {
            answer.headers().add("Lambda-Runtime-Trace-Id", ascii(given.traceId()));
        }
        if (!given.clientContext().isEmpty()) {
            answer.headers().add("Lambda-Runtime-Client-Context", ascii(given.clientContext()));
        }
        return answer;
    }

    static FullHttpResponse extensionRegistered(final SandboxSpec spec) {
        final String body =
                "{\"functionName\":%s,\"functionVersion\":\"%s\",\"handler\":\"\"}"
                        .formatted(FunctionError.quoted(spec.bareName()), spec.qualifier());
        final FullHttpResponse answer = json(HttpResponseStatus.OK, body.getBytes(UTF_8));
        answer.headers()
                .add(
                        "Lambda-Extension-Identifier",
                        new UUID(spec.functionId(), spec.id()).toString());
        return answer;
    }

    private static FullHttpResponse json(final HttpResponseStatus status, final byte[] body) {
        return json(status, Unpooled.wrappedBuffer(body));
    }

    /** The type is this whatever the body: the core of the official clients crashes without it. */
    private static FullHttpResponse json(final HttpResponseStatus status, final ByteBuf body) {
        final FullHttpResponse answer =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        answer.headers().add(TYPE, JSON).addInt(LENGTH, body.readableBytes());
        return answer;
    }

    /** A caller's text as one line of ASCII; JSON keeps its meaning. */
    private static String ascii(final String text) {
        final StringBuilder line = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            final char c = text.charAt(i);
            if (c > '~') {
                line.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                line.append(c < ' ' ? ' ' : c);
            }
        }
        return line.toString().strip();
    }
}
