package io.berth.worker.forward;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.transport.HttpHeads;
import io.berth.upstream.AbandonedRequest;
import io.berth.upstream.HopHeaders;
import io.berth.upstream.RequestWriter;
import io.berth.upstream.ServerConnection;
import io.berth.wire.PassThrough;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import io.berth.worker.sandbox.ResultParts;
import io.berth.worker.sandbox.Run;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Arrays;

/**
 * One call on its way to a server and back. A short response becomes one result, and any other is
 * streamed as it arrives. Runs on the event loop.
 */
final class ForwardedCall implements ServerConnection.Listener {
    private static final byte[] NOTHING = {};
    private static final String ABANDONED = "the request was abandoned";

    final Run run;

    private final ServerSeat seat;
    private FullHttpRequest request;
    private ServerConnection connection;
    private boolean isPassed;
    private boolean isReused;
    private boolean isAbandoned;

    private AbandonedRequest abandoned;

    /** The status of the response, or 0 until its head has arrived. */
    private int status;

    private String contentType = "";

    /** Whether the response states a length that fits into one result. */
    private boolean isShort;

    private byte[] bytes = NOTHING;
    private int length;
    private ResultParts parts;

    ForwardedCall(final ServerSeat seat, final Run run) {
        this.seat = seat;
        this.run = run;
    }

    void start() {
        final byte[] payload = run.takePayload();
        isPassed = PassThrough.isRequest(payload);
        request =
                isPassed
                        ? PassedRequests.read(payload, seat.server.requests)
                        : PassedRequests.invoke(payload, seat.server.requests, run);
        final ServerConnection open = seat.reusable();
        isReused = open != null;
        if (request == null) {
            fail(PassThrough.INVALID, "the payload is not a valid HTTP request", true);
        } else if (isReused) {
            send(open);
        } else {
            seat.connect(this::send, this::onUnreachable);
        }
    }

    private void send(final ServerConnection open) {
        connection = open;
        if (isAbandoned) {
            end(false, NOTHING, "", true);
        } else {
            connection.send(RequestWriter.again(request), this);
        }
    }

    private void onUnreachable(final String reason) {
        seat.server.fail(reason);
        endUndelivered();
    }

    void endUndelivered() {
        final String text = "the server is not healthy";
        end(false, text.getBytes(UTF_8), ResultAttributes.NOT_DELIVERED.errorType(), false);
    }

    // ---- the response

    @Override
    public void onHead(final HttpResponse head) {
        status = head.status().code();
        if (isPassed) {
            bytes = headOf(head);
            length = bytes.length;
        } else {
            contentType = head.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
        }
        final long declared = HttpUtil.getContentLength(head, -1L);
        isShort = declared >= 0 && declared <= PayloadLimits.INLINE - length;
    }

    private static byte[] headOf(final HttpResponse response) {
        final StringBuilder head =
                HttpHeads.begin().append(response.status().code()).append("\r\n");
        HopHeaders.removeFrom(response.headers());
        response.headers()
                .remove(HttpHeaderNames.TRAILER)
                .iteratorCharSequence()
                .forEachRemaining(
                        header ->
                                head.append(header.getKey())
                                        .append(": ")
                                        .append(header.getValue())
                                        .append("\r\n"));
        return HttpHeads.end(head);
    }

    /** An Invoke fails with any other status than 2xx, whereas a route passes every status on. */
    private boolean isError() {
        return !isPassed && status / 100 != 2;
    }

    @Override
    public void onContent(final HttpContent part) {
        final ByteBuf content = part.content();
        final int more =
                isError()
                        ? Math.min(content.readableBytes(), PayloadLimits.INLINE - length)
                        : content.readableBytes();
        if (more == 0) {
            return;
        }
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, isShort ? length + more : 2 * (length + more));
        }
        content.readBytes(bytes, length, more);
        length += more;
        if (length > PayloadLimits.INLINE) {
            flush();
            connection.setReading(!parts.isFull() || part instanceof LastHttpContent);
        }
    }

    @Override
    public void onPause() {
        if (status != 0 && !isShort && !isError()) {
            flush();
            connection.setReading(!parts.isFull());
        }
    }

    private void flush() {
        if (parts == null) {
            parts =
                    run.stream(
                            seat.notices,
                            isPassed ? PassThrough.STREAMED : contentType,
                            () -> seat.loop.execute(this::resume));
        }
        parts.add(bytes, 0, length);
        length = 0;
    }

    private void resume() {
        if (connection != null) {
            connection.setReading(true);
        }
    }

    @Override
    public void onEnd() {
        seat.server.onResponse(seat, status >= 500);
        final byte[] rest = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
        if (isError()) {
            final String text = "the server returned status " + status;
            end(false, length == 0 ? text.getBytes(UTF_8) : rest, "Server.Status" + status, true);
        } else if (isPassed) {
            end(true, rest, parts == null ? PassThrough.WHOLE : PassThrough.STREAMED, true);
        } else {
            end(true, rest, contentType, true);
        }
    }

    @Override
    public void onBroken(final String reason) {
        if (isReused && status == 0 && RequestWriter.isSafe(request.method())) {
            // The server may have closed the idle connection just as the request left.
            isReused = false;
            connection = null;
            seat.connect(this::send, this::onUnreachable);
        } else {
            seat.server.onResponse(seat, true);
            fail("Server.ConnectionLost", reason, false);
        }
    }

    // ---- the end

    /** Discards the response. The caller has its outcome, but the server may still be working. */
    void abandon() {
        isAbandoned = true;
        if (connection != null && abandoned == null) {
            abandoned =
                    new AbandonedRequest(
                            connection,
                            seat.server.options().cancels(),
                            seat.spec.timeoutNs(),
                            seat.server.timings.abandonedNs(),
                            this::onAbandonedEnd);
        }
    }

    private void onAbandonedEnd(final AbandonedRequest.End end) {
        if (end != AbandonedRequest.End.STOPPED && end != AbandonedRequest.End.UNKNOWN) {
            seat.server.onResponse(seat, end != AbandonedRequest.End.RESPONDED);
        }
        // A part of the response was discarded, so the rest must not look complete.
        fail(
                "Server.ConnectionLost",
                ABANDONED,
                end != AbandonedRequest.End.BROKEN && end != AbandonedRequest.End.UNKNOWN);
    }

    private void fail(final String type, final String reason, final boolean isHealthy) {
        if (!isAbandoned) {
            seat.log.note(run, "the server failed: " + reason);
        }
        end(false, ("the server failed: " + reason).getBytes(UTF_8), type, isHealthy);
    }

    private void end(
            final boolean hasReturned,
            final byte[] body,
            final String type,
            final boolean hasResponded) {
        cancel();
        seat.notices.runEnded(run.end(hasReturned, body, type, NOTHING));
        seat.onCallEnded(hasResponded);
    }

    void cancel() {
        connection = null;
        if (abandoned != null) {
            abandoned.cancel();
        }
    }
}
