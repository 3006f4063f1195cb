package io.berth.system.proxy;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** One end of a connection of HTTP/2, for tests that decide on each frame. */
final class FramePeer {
    private static final String PREFACE = "PRI * HTTP/2.0||SM||";

    final Wire wire;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();

    /** {@code headers} is null unless the type is HEADERS. */
    record Frame(int type, int flags, int stream, byte[] payload, Http2Headers headers) {
        boolean isEnd() {
            return (type == DATA || type == HEADERS) && (flags & Http2Flags.END_STREAM) != 0;
        }

        int errorCode() {
            return ByteBuffer.wrap(payload).getInt(payload.length - Integer.BYTES);
        }
    }

    private FramePeer(final Wire wire, final Http2Settings settings) throws IOException {
        this.wire = wire;
        final ByteBuf pairs = Unpooled.buffer();
        settings.forEach((key, value) -> pairs.writeChar(key).writeInt(value.intValue()));
        send(SETTINGS, 0, 0, ByteBufUtil.getBytes(pairs));
    }

    static FramePeer caller(final Wire wire, final Http2Settings settings) throws IOException {
        return new FramePeer(wire.send(PREFACE), settings);
    }

    static FramePeer server(final Wire wire, final Http2Settings settings) throws IOException {
        wire.until(PREFACE);
        return new FramePeer(wire, settings);
    }

    FramePeer send(final int type, final int flags, final int stream, final byte[] payload)
            throws IOException {
        final ByteBuf frame =
                Unpooled.buffer()
                        .writeMedium(payload.length)
                        .writeByte(type)
                        .writeByte(flags)
                        .writeInt(stream);
        wire.socket.getOutputStream().write(ByteBufUtil.getBytes(frame.writeBytes(payload)));
        return this;
    }

    FramePeer sendInt(final int type, final int stream, final int value) throws IOException {
        return send(type, 0, stream, ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    FramePeer allow(final int stream, final int bytes) throws IOException {
        return sendInt(WINDOW_UPDATE, stream, bytes);
    }

    FramePeer sendData(final int stream, final String text, final boolean isEnd)
            throws IOException {
        return send(DATA, isEnd ? Http2Flags.END_STREAM : 0, stream, text.getBytes(ISO_8859_1));
    }

    /** Sends names and values, which follow each other, without validating them. */
    FramePeer sendHeaders(final int stream, final boolean isEnd, final String... words)
            throws IOException, Http2Exception {
        final Http2Headers headers = new DefaultHttp2Headers(false);
        for (int i = 0; i < words.length; i += 2) {
            headers.add(words[i], words[i + 1]);
        }
        final ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(stream, headers, block);
        return send(
                HEADERS,
                Http2Flags.END_HEADERS | (isEnd ? Http2Flags.END_STREAM : 0),
                stream,
                ByteBufUtil.getBytes(block));
    }

    /** Reads the next frame, and acknowledges it if it has settings. */
    Frame next() throws IOException, Http2Exception {
        final DataInputStream in = new DataInputStream(wire.in);
        final int lengthAndType = in.readInt();
        final int type = lengthAndType & 0xff;
        final int flags = in.readUnsignedByte();
        final int stream = in.readInt();
        final byte[] payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
        if (type == SETTINGS && flags == 0) {
            send(SETTINGS, Http2Flags.ACK, 0, new byte[0]);
        }
        return new Frame(
                type,
                flags,
                stream,
                payload,
                type == HEADERS
                        ? decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(payload))
                        : null);
    }

    /** Skips frames up to one of this type. */
    Frame next(final int type) throws IOException, Http2Exception {
        Frame frame = next();
        while (frame.type() != type) {
            frame = next();
        }
        return frame;
    }

    /** Returns the length of the rest of a stream's body, and drops the frames of all others. */
    long skipBody(final int stream) throws IOException, Http2Exception {
        long length = 0;
        Frame frame;
        do {
            frame = next(DATA);
            length += frame.stream() == stream ? frame.payload().length : 0;
        } while (frame.stream() != stream || !frame.isEnd());
        return length;
    }
}
