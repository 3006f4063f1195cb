package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.wire.PayloadLimits;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.ResultParts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.AsciiString;
import java.util.Base64;

/**
 * Receives the body of a request to {@code /response}. A short body is passed on whole. A streamed
 * or long one is passed on in parts, with back pressure on the connection.
 */
final class ResultUpload {
    private static final AsciiString MODE =
            AsciiString.cached("lambda-runtime-function-response-mode");
    private static final AsciiString ERROR_BODY =
            AsciiString.cached("lambda-runtime-function-error-body");

    private final ProcessRun run;
    private final NoticeQueue notices;
    private final Channel channel;
    private final boolean isStream;
    private final ByteBuf held;
    private ResultParts parts;
    private long length;
    private boolean isTooLarge;

    ResultUpload(
            final ProcessRun run,
            final HttpRequest request,
            final NoticeQueue notices,
            final Channel channel) {
        this.run = run;
        this.notices = notices;
        this.channel = channel;
        isStream = request.headers().contains(MODE, "streaming", true);
        final long announced = isStream ? 0 : HttpUtil.getContentLength(request, 0L);
        isTooLarge = announced > PayloadLimits.WHOLE;
        // Holding a body of up to one window whole saves copies, and needs no more memory.
        held =
                announced > 0 && announced <= PayloadLimits.WINDOW
                        ? Unpooled.buffer((int) announced, (int) announced)
                        : Unpooled.buffer(0, PayloadLimits.INLINE);
        run.contentType = request.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
    }

    boolean isTooLarge() {
        return isTooLarge;
    }

    void add(final ByteBuf content) {
        length += content.readableBytes();
        isTooLarge |= !isStream && length > PayloadLimits.WHOLE;
        if (isTooLarge || run.state == ProcessRun.State.CONCLUDED) {
            return;
        }
        if (!isStream && length <= held.maxCapacity()) {
            held.writeBytes(content);
            return;
        }
        if (parts == null) {
            parts =
                    run.run.stream(
                            notices,
                            run.contentType,
                            () -> channel.eventLoop().execute(this::pace));
            parts.add(held.array(), 0, held.readableBytes());
            held.clear();
        }
        final byte[] bytes = ByteBufUtil.getBytes(content);
        parts.add(bytes, 0, bytes.length);
        pace();
    }

    private void pace() {
        if (run.state == ProcessRun.State.POSTING) {
            channel.config().setAutoRead(!parts.isFull());
        }
    }

    /** Completes the body. Returns null on success, or the error that replaces the result. */
    FunctionError end(final HttpHeaders trailers) {
        channel.config().setAutoRead(true);
        // Go's client declares both error trailers for every body, and may send them empty.
        final String type = trailers.get(RuntimeConnection.ERROR_TYPE, "");
        final String body = trailers.get(ERROR_BODY, "");
        if (!type.isEmpty() || !body.isEmpty()) {
            return FunctionError.posted(type.isEmpty() ? null : type, decoded(body));
        }
        run.result = ByteBufUtil.getBytes(held, 0, held.readableBytes(), false);
        run.resultBytes = length;
        return isTooLarge ? FunctionError.tooLarge() : null;
    }

    private static byte[] decoded(final String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (final IllegalArgumentException plainText) {
            return base64.getBytes(ISO_8859_1);
        }
    }
}
