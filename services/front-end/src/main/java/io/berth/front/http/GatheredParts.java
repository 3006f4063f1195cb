package io.berth.front.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.transport.EventLoops;
import io.berth.transport.ShortWrites;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;

/**
 * The small parts of a stream, such as a model's tokens, which bypass the pipeline of a connection
 * without TLS. Runs on its event loop.
 */
final class GatheredParts {
    private static final byte[] CRLF = {'\r', '\n'};

    private final Channel channel;
    private final List<byte[]> parts = new ArrayList<>();
    private int length;

    GatheredParts(final Channel channel) {
        this.channel = channel;
    }

    /** Copies the bytes. Returns false if there are none, or too many. */
    boolean add(final ByteBuf bytes, final boolean asChunk) {
        final int more = bytes.readableBytes();
        if (more == 0 || more > ShortWrites.MAX_COPIED - length) {
            return false;
        }
        length += more;
        if (asChunk) {
            parts.add((Integer.toHexString(more) + "\r\n").getBytes(US_ASCII));
        }
        parts.add(ByteBufUtil.getBytes(bytes));
        if (asChunk) {
            parts.add(CRLF);
        }
        return true;
    }

    /** Hands the parts to the channel, ahead of whatever is written next. */
    void queue() {
        if (length > 0) {
            channel.pipeline()
                    .firstContext()
                    .write(
                            Unpooled.copiedBuffer(parts.toArray(byte[][]::new)),
                            channel.voidPromise());
            clear();
        }
    }

    /**
     * Flushes the channel at the end of the loop's turn. Returns false, and does not, if there are
     * no parts.
     */
    boolean flush() {
        if (length > 0) {
            EventLoops.runAfterTurn(channel.eventLoop(), this::write);
        }
        return length > 0;
    }

    private void write() {
        if (length > 0 && channel.isActive()) {
            ShortWrites.writeAndFlush(channel, channel.pipeline().firstContext(), parts);
            clear();
        } else {
            channel.flush();
        }
    }

    private void clear() {
        parts.clear();
        length = 0;
    }
}
