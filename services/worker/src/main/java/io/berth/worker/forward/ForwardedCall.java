package io.berth.worker.forward;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.transport.HttpHeads;
import io.berth.wire.PassThrough;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import io.berth.worker.sandbox.ResultParts;
import io.berth.worker.sandbox.Run;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One call on its way to a server and back. A short response becomes one result, and any other is
 * streamed as it arrives. Runs on the event loop.
 */
final class ForwardedCall implements ServerConnection.Listener {
    private static final byte[] NOTHING = {};
    private static final String ABANDONED = "the request was abandoned";

    /** The time for a server to end a request once it knows that the connection is closed. */
    private static final long NOTICE_NS = 100_000_000L;

    /** A server that writes this much for nobody sends a download, and notices a close at once. */
    private static final long MAX_DISCARDED = 16 << 20;

    final Run run;

    private final ServerSeat seat;
    private RequestWriter.Request request;
    private ServerConnection connection;
    private boolean isPassed;
    private boolean isReused;
    private boolean isAbandoned;

    /** Whether the server has been told that nobody reads its response. */
    private boolean isHalfClosed;

    private long discarded;
    private Future<?> timer;

    /** The status of the response, or 0 until its head has arrived. */
    private int status;

    private String contentType = "";

    /** Whether the response states a length that fits into one result. */
    private boolean isShort;

    private byte[] bytes = NOTHING;
    private int length;
    private ResultParts parts;

    /** When the last part of a stream arrived, and the longest time between two parts. */
    private long partNs;

    private long longestGapNs;

    ForwardedCall(final ServerSeat seat, final Run run) {
        this.seat = seat;
        this.run = run;
    }

    void start() {
        final byte[] payload = run.takePayload();
        isPassed = PassThrough.isRequest(payload);
        request =
                isPassed
                        ? seat.server.requests.passed(payload)
                        : seat.server.requests.invoke(payload, run.requestId(), run.attributes());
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
            connection.send(request, this);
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
        partNs = System.nanoTime();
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
        final boolean namesHeaders = response.headers().contains(HttpHeaderNames.CONNECTION);
        final Iterator<Map.Entry<CharSequence, CharSequence>> all =
                response.headers().iteratorCharSequence();
        while (all.hasNext()) {
            final Map.Entry<CharSequence, CharSequence> header = all.next();
            final String name = header.getKey().toString();
            if (!PassThrough.isOfAConnection(name)
                    && !(namesHeaders
                            && response.headers()
                                    .containsValue(HttpHeaderNames.CONNECTION, name, true))) {
                head.append(name).append(": ").append(header.getValue().toString()).append("\r\n");
            }
        }
        return HttpHeads.end(head);
    }

    /** An Invoke fails with any other status than 2xx, whereas a route passes every status on. */
    private boolean isError() {
        return !isPassed && status / 100 != 2;
    }

    @Override
    public void onContent(final ByteBuf content) {
        final int more =
                isError()
                        ? Math.min(content.readableBytes(), PayloadLimits.INLINE - length)
                        : content.readableBytes();
        discarded += isHalfClosed ? content.readableBytes() : 0;
        if (discarded > MAX_DISCARDED) {
            timer.cancel(false);
            cutOff();
        }
        if (isAbandoned || more == 0) {
            return;
        }
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, isShort ? length + more : 2 * (length + more));
        }
        content.readBytes(bytes, length, more);
        length += more;
        if (length > PayloadLimits.INLINE) {
            flush();
        }
    }

    @Override
    public void onPause() {
        if (isHalfClosed) {
            notePart();
        } else if (status != 0 && isAbandoned) {
            timer.cancel(false);
            abandon();
        } else if (status != 0 && !isShort && !isError()) {
            flush();
        }
    }

    private void notePart() {
        final long nowNs = System.nanoTime();
        longestGapNs = Math.max(longestGapNs, nowNs - partNs);
        partNs = nowNs;
    }

    private void flush() {
        notePart();
        if (parts == null) {
            parts =
                    run.stream(
                            seat.notices,
                            isPassed ? PassThrough.STREAMED : contentType,
                            () -> seat.loop.execute(this::resume));
        }
        parts.add(bytes, 0, length);
        length = 0;
        connection.setReading(!parts.isFull());
    }

    private void resume() {
        if (connection != null) {
            partNs = System.nanoTime();
            connection.setReading(true);
        }
    }

    @Override
    public void onEnd() {
        seat.server.onResponse(seat, status >= 500);
        final byte[] rest = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
        if (isAbandoned) {
            // A part of the response was discarded, so the rest must not look complete.
            fail("Server.ConnectionLost", ABANDONED, true);
        } else if (isError()) {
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
        if (isReused && status == 0 && request.isSafe() && !isAbandoned) {
            // The server may have closed the idle connection just as the request left.
            isReused = false;
            connection = null;
            seat.connect(this::send, this::onUnreachable);
        } else if (isHalfClosed) {
            // The server has stopped as it was asked to, which is no error of its own.
            fail("Server.ConnectionLost", ABANDONED, true);
        } else {
            seat.server.onResponse(seat, true);
            fail("Server.ConnectionLost", reason, false);
        }
    }

    // ---- the end

    /** Discards the response. The caller has its outcome, but the server may still be working. */
    void abandon() {
        isAbandoned = true;
        if (connection == null) {
            return;
        }
        final long limitNs = seat.server.timings.abandonedNs();
        if (status == 0) {
            timer = seat.loop.schedule(this::giveUp, limitNs, TimeUnit.NANOSECONDS);
        } else {
            // After a full close, nothing would tell when the server has ended the request.
            isHalfClosed = true;
            connection.shutDownOutput();
            timer =
                    seat.loop.schedule(
                            this::cutOff,
                            Math.min(limitNs, seat.spec.timeoutNs()),
                            TimeUnit.NANOSECONDS);
        }
    }

    /** A stream may be endless, and its server may learn of a close only with its second write. */
    private void cutOff() {
        seat.disconnect();
        connection = null;
        final long holdNs = Math.min(seat.spec.timeoutNs(), 2 * longestGapNs) + NOTICE_NS;
        timer = seat.loop.schedule(this::giveUp, holdNs, TimeUnit.NANOSECONDS);
    }

    private void giveUp() {
        seat.disconnect();
        fail("Server.ConnectionLost", ABANDONED, false);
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
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
