package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.transport.HttpHeads;
import io.berth.wire.CallAttributes;
import io.berth.wire.TraceHeader;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.SandboxSpec;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HexFormat;

/** Builds Runtime API responses. Header names use Lambda's exact case, as scripts grep them. */
final class RuntimeAnswers {
    /** The body of a 202 response, which some clients read. */
    private static final byte[] STATUS_OK = "{\"status\":\"OK\"}".getBytes(UTF_8);

    static final RuntimeAnswer OK = json(HttpResponseStatus.OK, STATUS_OK);
    static final RuntimeAnswer ACCEPTED = json(HttpResponseStatus.ACCEPTED, STATUS_OK);
    static final RuntimeAnswer SUBSCRIBED = json(HttpResponseStatus.OK, "\"OK\"".getBytes(UTF_8));
    static final RuntimeAnswer CONTINUE =
            RuntimeAnswer.of(new StringBuilder("HTTP/1.1 100 Continue\r\n"), new byte[0]);

    private RuntimeAnswers() {}

    static RuntimeAnswer refusal(
            final HttpResponseStatus status, final String type, final String message) {
        return json(status, FunctionError.of(type, message).body());
    }

    static RuntimeAnswer outOfOrder(final String message) {
        return refusal(HttpResponseStatus.FORBIDDEN, "InvalidStateTransition", message);
    }

    /**
     * @param payload empty if the caller writes the payload separately.
     * @param length the length of the payload in either case.
     */
    static RuntimeAnswer event(
            final SandboxSpec spec,
            final InvokedArns arns,
            final ProcessRun event,
            final byte[] payload,
            final int length) {
        final Run run = event.run;
        final CallAttributes given = run.attributes();
        final StringBuilder lines =
                jsonHead("200 OK", length)
                        .append("Lambda-Runtime-Aws-Request-Id: ")
                        .append(run.requestId())
                        .append("\r\nLambda-Runtime-Deadline-Ms: ")
                        .append(deadlineMs(run))
                        .append("\r\nLambda-Runtime-Invoked-Function-Arn: ")
                        .append(ascii(arns.of(spec, run)))
                        .append("\r\nBerth-Invocation-Id: ")
                        .append(run.invocationId());
        lines.append("\r\nLambda-Runtime-Trace-Id: ").append(event.traceId(spec));
        if (!given.clientContext().isEmpty()) {
            lines.append("\r\nLambda-Runtime-Client-Context: ")
                    .append(ascii(given.clientContext()));
        }
        if (!given.tenantId().isEmpty()) {
            lines.append("\r\nLambda-Runtime-Aws-Tenant-Id: ").append(ascii(given.tenantId()));
        }
        if (event.event != null) {
            lines.append("\r\nBerth-Ahead: ")
                    .append(event.key)
                    .append(' ')
                    .append(run.beginByNs() / 1_000);
        }
        return RuntimeAnswer.of(lines.append("\r\n"), payload);
    }

    /** Returns the caller's trace ID, or a new one each time if the caller gave none. */
    static String traceId(final SandboxSpec spec, final Run run) {
        final String given = run.attributes().traceId();
        return given.isBlank() ? TraceHeader.start(spec.name()) : ascii(given);
    }

    static long deadlineMs(final Run run) {
        return System.currentTimeMillis() + run.remainingNs() / 1_000_000;
    }

    /** Returns a response of the Extensions API, each of which has one identifying header. */
    static RuntimeAnswer toExtension(final String header, final String id, final String json) {
        final byte[] body = json.getBytes(UTF_8);
        return RuntimeAnswer.of(
                jsonHead("200 OK", body.length)
                        .append(header)
                        .append(": ")
                        .append(id)
                        .append("\r\n"),
                body);
    }

    private static RuntimeAnswer json(final HttpResponseStatus status, final byte[] body) {
        return RuntimeAnswer.of(jsonHead(status.toString(), body.length), body);
    }

    /** Always declares JSON, whatever the body: AWS's runtime clients crash without that header. */
    private static StringBuilder jsonHead(final String status, final int length) {
        return HttpHeads.begin()
                .append("HTTP/1.1 ")
                .append(status)
                .append("\r\nContent-Type: application/json\r\nContent-Length: ")
                .append(length)
                .append("\r\n");
    }

    /** Escapes a caller's text into one ASCII line for a header. JSON keeps its meaning. */
    private static String ascii(final String text) {
        for (int i = 0; i < text.length(); i++) {
            final char c = text.charAt(i);
            if (c <= ' ' || c > '~') {
                return escaped(text);
            }
        }
        return text;
    }

    private static String escaped(final String text) {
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
