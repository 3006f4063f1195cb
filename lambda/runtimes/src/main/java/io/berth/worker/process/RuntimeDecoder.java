package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.wire.PayloadLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Arrays;
import java.util.List;

/**
 * Decodes the requests of a runtime. Berth's bootstraps send the same two requests for every call,
 * and parsing them as general HTTP takes a large part of the worker's time. So a request that has
 * arrived whole and has exactly one of these two forms is recognised by comparing bytes. Every
 * other request goes to Netty's decoder.
 */
final class RuntimeDecoder extends HttpRequestDecoder {
    /** The message for a request to {@code /next}. */
    static final Object NEXT = new Object();

    static final String JSON = "application/json";

    /** The message for a whole request to {@code /response} with the content type {@link #JSON}. */
    record Result(String requestId, byte[] body) {}

    private static final byte[] NEXT_REQUEST =
            bytes("GET " + RuntimeConnection.NEXT + " HTTP/1.1\r\nHost: berth\r\n\r\n");
    private static final byte[] BEFORE_ID = bytes("POST " + RuntimeConnection.INVOCATION);
    private static final byte[] BEFORE_LENGTH =
            bytes(
                    "/response HTTP/1.1\r\nHost: berth\r\nContent-Type: "
                            + JSON
                            + "\r\nContent-Length: ");
    private static final byte[] BEFORE_BODY = bytes("\r\n\r\n");
    private static final int MAX_DIGITS = 5;

    /** Large enough for a result's request line and headers with the longest request id. */
    private static final int WINDOW = 320;

    private final byte[] window = new byte[WINDOW];
    private int windowLength;
    private boolean isBetweenRequests = true;

    RuntimeDecoder(final HttpDecoderConfig limits) {
        super(limits);
    }

    @Override
    protected void decode(
            final ChannelHandlerContext context, final ByteBuf input, final List<Object> out)
            throws Exception {
        final Object usual = isBetweenRequests ? readUsual(input) : null;
        if (usual != null) {
            out.add(usual);
        } else {
            super.decode(context, input, out);
            isBetweenRequests =
                    !out.isEmpty()
                            && out.get(out.size() - 1) instanceof final LastHttpContent last
                            && last.decoderResult().isSuccess();
        }
    }

    /** Decodes one of the two common requests. Otherwise returns null and consumes nothing. */
    private Object readUsual(final ByteBuf input) {
        windowLength = Math.min(WINDOW, input.readableBytes());
        input.getBytes(input.readerIndex(), window, 0, windowLength);
        if (has(0, NEXT_REQUEST)) {
            input.skipBytes(NEXT_REQUEST.length);
            return NEXT;
        }
        return has(0, BEFORE_ID) ? readResult(input) : null;
    }

    private Result readResult(final ByteBuf input) {
        int idEnd = BEFORE_ID.length;
        while (idEnd < windowLength && SessionRuns.isIdCharacter(window[idEnd])) {
            idEnd++;
        }
        if (!has(idEnd, BEFORE_LENGTH)) {
            return null;
        }
        final int digits = idEnd + BEFORE_LENGTH.length;
        final int limit = Math.min(windowLength, digits + MAX_DIGITS);
        int at = digits;
        int length = 0;
        while (at < limit && window[at] >= '0' && window[at] <= '9') {
            length = 10 * length + window[at++] - '0';
        }
        final int headLength = at + BEFORE_BODY.length;
        if (at == digits
                || !has(at, BEFORE_BODY)
                || length > Math.min(PayloadLimits.INLINE, input.readableBytes() - headLength)) {
            return null;
        }
        final byte[] body = new byte[length];
        input.skipBytes(headLength).readBytes(body);
        return new Result(
                new String(window, BEFORE_ID.length, idEnd - BEFORE_ID.length, ISO_8859_1), body);
    }

    private boolean has(final int at, final byte[] expected) {
        final int end = at + expected.length;
        return end <= windowLength && Arrays.equals(window, at, end, expected, 0, expected.length);
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(ISO_8859_1);
    }
}
