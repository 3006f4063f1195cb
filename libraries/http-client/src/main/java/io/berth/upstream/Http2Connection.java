package io.berth.upstream;

import io.berth.wire.PassThrough;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2SettingsFrame;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetAddress;
import javax.net.ssl.SSLException;

/** A connection of HTTP/2 to a server, whose streams carry the requests. Runs on the event loop. */
final class Http2Connection extends ChannelInboundHandlerAdapter {
    /** What a caller who does not read keeps in memory. */
    private static final int STREAM_WINDOW = 2 * ServerConnection.MAX_READ;

    /** So large that streams which nobody reads never hold up the others. */
    private static final int CONNECTION_WINDOW = Integer.MAX_VALUE - 4 * STREAM_WINDOW;

    /** A connection is replaced well before its stream IDs run out. */
    private static final int LAST_STREAM = 1 << 30;

    final InetAddress address;

    /** Completes with the server's settings, which say how many streams it takes. */
    final Promise<Void> ready;

    long usedNs = System.nanoTime();

    private final Channel channel;
    private final Http2FrameCodec codec;

    Http2Connection(final InetAddress address, final Channel channel) {
        this.address = address;
        this.channel = channel;
        ready = channel.eventLoop().newPromise();
        codec =
                Http2FrameCodecBuilder.forClient()
                        .initialSettings(
                                new Http2Settings()
                                        .pushEnabled(false)
                                        .initialWindowSize(STREAM_WINDOW)
                                        .maxHeaderListSize(PassThrough.MAX_HEAD / 2))
                        .gracefulShutdownTimeoutMillis(0)
                        .build();
    }

    /** Adds the codec and this handler to the new channel. */
    void install() {
        channel.pipeline()
                .addLast(
                        new FlushConsolidationHandler(
                                FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES,
                                true),
                        codec,
                        new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()),
                        this);
    }

    boolean takesStreams() {
        return channel.isActive()
                && !codec.connection().goAwayReceived()
                && codec.connection().local().lastStreamCreated() < LAST_STREAM;
    }

    boolean hasRoom() {
        return takesStreams() && codec.connection().local().canOpenStream();
    }

    boolean isInUse() {
        return codec.connection().numActiveStreams() > 0;
    }

    /** Opens a stream, on which a request must be sent before the next one is opened. */
    ServerConnection openStream() {
        // On the event loop, this completes at once.
        final Channel stream = new Http2StreamChannelBootstrap(channel).open().getNow();
        return stream == null ? null : new ServerConnection(address, stream).install();
    }

    void close() {
        channel.close();
    }

    @Override
    public void channelActive(final ChannelHandlerContext context) {
        context.writeAndFlush(new DefaultHttp2WindowUpdateFrame(CONNECTION_WINDOW));
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object frame) {
        if (frame instanceof Http2SettingsFrame) {
            ready.trySuccess(null);
        }
        ReferenceCountUtil.release(frame);
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        ready.tryFailure(new IOException("it does not speak HTTP/2"));
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        if (cause.getCause() instanceof SSLException) {
            ready.tryFailure(cause.getCause());
        }
        context.close();
    }
}
