package io.berth.front.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.flush.FlushConsolidationHandler;

/** Turns a connection into one of HTTP/2, each stream of which is handled like a connection. */
final class Http2Streams extends ChannelInitializer<Channel> {
    static final int MAX_STREAMS = 128;

    /** What an upload that waits for a slot keeps in memory. */
    private static final int STREAM_WINDOW = 256 << 10;

    /** Netty's 200 would end a busy channel of gRPC, which resets each call that it cancels. */
    private static final int MAX_RESETS = 3_000;

    private static final int RESETS_SECONDS = 30;

    private final Connection connection;

    private Http2Streams(final Connection connection) {
        this.connection = connection;
    }

    /** Replaces the decoder, which passes on the bytes that it has read. */
    static void replace(final ChannelHandlerContext decoder) {
        final ChannelPipeline pipeline = decoder.pipeline();
        final ChannelHandlerContext connection = pipeline.context(Connection.class);
        final Http2FrameCodec codec =
                Http2FrameCodecBuilder.forServer()
                        .initialSettings(
                                new Http2Settings()
                                        .maxConcurrentStreams(MAX_STREAMS)
                                        .initialWindowSize(STREAM_WINDOW)
                                        .maxHeaderListSize(
                                                BoundedDecoder.MAX_LINE
                                                        + BoundedDecoder.MAX_HEADERS))
                        .decoderEnforceMaxRstFramesPerWindow(MAX_RESETS, RESETS_SECONDS)
                        .encoderEnforceMaxRstFramesPerWindow(MAX_RESETS, RESETS_SECONDS)
                        // The server's own drain limits the wait for open streams.
                        .gracefulShutdownTimeoutMillis(-1)
                        .build();
        pipeline.remove(HttpResponseEncoder.class);
        pipeline.addBefore(
                        connection.name(),
                        null,
                        new FlushConsolidationHandler(
                                FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES,
                                true))
                .addBefore(connection.name(), null, codec)
                .addBefore(
                        connection.name(),
                        null,
                        new Http2MultiplexHandler(
                                new Http2Streams((Connection) connection.handler())));
        // With room for all streams, one that waits holds up no other.
        connection.writeAndFlush(
                new DefaultHttp2WindowUpdateFrame(2 * MAX_STREAMS * STREAM_WINDOW));
        pipeline.remove(decoder.handler());
    }

    @Override
    protected void initChannel(final Channel stream) {
        stream.pipeline()
                .addLast(new Http2StreamFrameToHttpObjectCodec(true), connection.newStream());
    }
}
