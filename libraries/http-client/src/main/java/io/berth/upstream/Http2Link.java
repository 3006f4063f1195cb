package io.berth.upstream;

import io.berth.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * A connection of HTTP/2 to a caller or to a server, which passes frames between Netty's codec and
 * the {@link StreamCarrier streams}. It writes those of all streams at the end of the loop's turn.
 */
public final class Http2Link extends Http2ConnectionHandler {
    /** What an upload that waits for a slot, or a caller who does not read, keeps in memory. */
    private static final int STREAM_WINDOW = 2 * ServerConnection.MAX_READ;

    /** It is refilled as bytes arrive, so that a stream which waits holds up no other. */
    private static final int CONNECTION_WINDOW = 64 * STREAM_WINDOW;

    /** Beyond this, the socket must show whether it is full before more is read for it. */
    private static final int MAX_UNFLUSHED = 64 << 10;

    /** Netty's 200 would end a busy channel of gRPC, which resets each call that it cancels. */
    private static final int MAX_RESETS = 3_000;

    private static final int RESETS_SECONDS = 30;

    /** Its value never repeats, so it would only push others out of HPACK's table. */
    private static final AsciiString REQUEST_ID = AsciiString.cached("x-amzn-requestid");

    /** What the owner of a link is told. */
    public interface Owner {
        /** Returns the receiver of a stream that the peer has opened. */
        default StreamCarrier.Receiver onStream(final StreamCarrier stream) {
            throw new IllegalStateException("a server cannot open a stream");
        }

        default void onSettings() {}
    }

    private final Owner owner;
    private final Http2Connection.PropertyKey carrierKey = connection().newKey();
    private final List<StreamCarrier> inRead = new ArrayList<>();
    private final Queue<StreamCarrier> ended = new ArrayDeque<>();
    private final Runnable endTurn = this::endTurn;
    private ChannelHandlerContext context;
    private AsciiString scheme;
    private boolean isFlushDue;
    private int unflushed;

    private Http2Link(
            final Http2ConnectionDecoder decoder,
            final Http2ConnectionEncoder encoder,
            final Http2Settings settings,
            final Owner owner) {
        super(decoder, encoder, settings);
        this.owner = owner;
        final Events events = new Events();
        decoder.frameListener(events);
        connection().addListener(events);
    }

    /** Returns a link to a caller. Closing it waits for the open streams, without a limit. */
    public static Http2Link toCaller(final int streams, final int headBytes, final Owner owner) {
        return new Builder(true, owner)
                .build(
                        new Http2Settings()
                                .maxConcurrentStreams(streams)
                                .maxHeaderListSize(headBytes));
    }

    static Http2Link toServer(final int headBytes, final Owner owner) {
        return new Builder(false, owner)
                .build(new Http2Settings().pushEnabled(false).maxHeaderListSize(headBytes));
    }

    @Override
    public void handlerAdded(final ChannelHandlerContext added) throws Exception {
        context = added;
        final boolean hasTls = context.pipeline().get(SslHandler.class) != null;
        scheme = (hasTls ? HttpScheme.HTTPS : HttpScheme.HTTP).name();
        context.pipeline().addBefore(context.name(), null, new FrameBatcher());
        super.handlerAdded(context);
    }

    /** Netty would close the connection silently, even for a fault of a stream's receiver. */
    @Override
    protected void onConnectionError(
            final ChannelHandlerContext failed,
            final boolean isOutbound,
            final Throwable cause,
            final Http2Exception ofProtocol) {
        super.onConnectionError(failed, isOutbound, cause, ofProtocol);
        if (ofProtocol == null) {
            failed.fireExceptionCaught(cause);
        }
    }

    Channel socket() {
        return context.channel();
    }

    AsciiString scheme() {
        return scheme;
    }

    // ---- writing

    ChannelFuture writeHeaders(
            final StreamCarrier carrier, final Http2Headers headers, final boolean isEnd) {
        if (carrier.stream == null) {
            final Http2Connection.Endpoint<?> local = connection().local();
            try {
                attach(carrier, local.createStream(local.incrementAndGetNextStreamId(), false));
            } catch (final Http2Exception refused) {
                carrier.deactivate();
                return context.newFailedFuture(refused);
            }
        }
        return encoder()
                .writeHeaders(
                        context, carrier.stream.id(), headers, 0, isEnd, context.newPromise());
    }

    private void attach(final StreamCarrier carrier, final Http2Stream stream) {
        carrier.stream = stream;
        stream.setProperty(carrierKey, carrier);
    }

    ChannelFuture writeData(final Http2Stream stream, final ByteBuf data, final boolean isEnd) {
        unflushed += data.readableBytes();
        final ChannelFuture written =
                encoder().writeData(context, stream.id(), data, 0, isEnd, context.newPromise());
        if (unflushed > MAX_UNFLUSHED) {
            flushNow();
        }
        return written;
    }

    void consume(final Http2Stream stream, final int bytes) {
        try {
            if (decoder().flowController().consumeBytes(stream, bytes)) {
                flushAfterTurn();
            }
        } catch (final Http2Exception failure) {
            onError(context, true, failure);
        }
    }

    void reset(final Http2Stream stream, final Http2Error error) {
        if (encoder().flowController().hasFlowControlled(stream)) {
            flushNow();
        }
        if (stream.state() != Http2Stream.State.CLOSED) {
            encoder().writeRstStream(context, stream.id(), error.code(), context.newPromise());
        }
    }

    void onEnded(final StreamCarrier carrier) {
        ended.add(carrier);
        flushAfterTurn();
    }

    void flushAfterTurn() {
        if (!isFlushDue) {
            isFlushDue = true;
            EventLoops.runAfterTurn(socket().eventLoop(), endTurn);
        }
    }

    private void flushNow() {
        unflushed = 0;
        flush(context);
    }

    private void endTurn() {
        isFlushDue = false;
        flushNow();
        for (StreamCarrier carrier = ended.poll(); carrier != null; carrier = ended.poll()) {
            carrier.receiver.onClosed();
        }
    }

    // ---- reading

    @Override
    public void channelReadComplete(final ChannelHandlerContext read) throws Exception {
        for (int i = 0; i < inRead.size(); i++) {
            inRead.get(i).isInRead = false;
            if (inRead.get(i).isActive()) {
                inRead.get(i).receiver.onReadComplete();
            }
        }
        inRead.clear();
        super.channelReadComplete(read);
    }

    /** Returns the carrier for which a frame has arrived, or null if it wants no more. */
    private StreamCarrier readerOf(final Http2Stream stream) {
        final StreamCarrier carrier = stream.getProperty(carrierKey);
        if (carrier == null || !carrier.isActive()) {
            return null;
        }
        if (!carrier.isInRead) {
            carrier.isInRead = true;
            inRead.add(carrier);
        }
        return carrier;
    }

    private final class Events extends Http2EventAdapter {
        private boolean hasSettings;

        @Override
        public void onSettingsRead(final ChannelHandlerContext read, final Http2Settings settings)
                throws Http2Exception {
            if (!hasSettings) {
                hasSettings = true;
                decoder()
                        .flowController()
                        .incrementWindowSize(connection().connectionStream(), CONNECTION_WINDOW);
                owner.onSettings();
            }
        }

        @Override
        public void onHeadersRead(
                final ChannelHandlerContext read,
                final int id,
                final Http2Headers headers,
                final int dependency,
                final short weight,
                final boolean isExclusive,
                final int padding,
                final boolean isEnd)
                throws Http2Exception {
            final Http2Stream stream = connection().stream(id);
            if (stream.getProperty(carrierKey) == null) {
                final StreamCarrier opened = new StreamCarrier(Http2Link.this);
                opened.receiver = owner.onStream(opened);
                attach(opened, stream);
            }
            final StreamCarrier carrier = readerOf(stream);
            if (carrier != null) {
                carrier.onHeaders(headers, isEnd);
            }
        }

        @Override
        public int onDataRead(
                final ChannelHandlerContext read,
                final int id,
                final ByteBuf data,
                final int padding,
                final boolean isEnd)
                throws Http2Exception {
            final StreamCarrier carrier = readerOf(connection().stream(id));
            return carrier == null
                    ? data.readableBytes() + padding
                    : carrier.onData(data, padding, isEnd);
        }

        @Override
        public void onStreamClosed(final Http2Stream stream) {
            final StreamCarrier carrier = stream.getProperty(carrierKey);
            if (carrier != null) {
                carrier.deactivate();
            }
        }
    }

    private static final class Builder
            extends AbstractHttp2ConnectionHandlerBuilder<Http2Link, Builder> {
        private final boolean isServer;
        private final Owner owner;

        Builder(final boolean isServer, final Owner owner) {
            this.isServer = isServer;
            this.owner = owner;
        }

        Http2Link build(final Http2Settings settings) {
            final Http2Connection state = new DefaultHttp2Connection(isServer);
            state.local()
                    .flowController(
                            new DefaultHttp2LocalFlowController(
                                    state,
                                    DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO,
                                    true));
            // Priorities are deprecated (RFC 9113, 5.3.2), and their tree is costly.
            state.remote()
                    .flowController(
                            new DefaultHttp2RemoteFlowController(
                                    state, new UniformStreamByteDistributor(state)));
            final int resets = isServer ? MAX_RESETS : 0;
            return connection(state)
                    .initialSettings(settings.initialWindowSize(STREAM_WINDOW))
                    .headerSensitivityDetector((name, value) -> REQUEST_ID.contentEquals(name))
                    .decoderEnforceMaxRstFramesPerWindow(resets, RESETS_SECONDS)
                    .encoderEnforceMaxRstFramesPerWindow(resets, RESETS_SECONDS)
                    .gracefulShutdownTimeoutMillis(isServer ? -1 : 0)
                    .build();
        }

        @Override
        protected Http2Link build(
                final Http2ConnectionDecoder decoder,
                final Http2ConnectionEncoder encoder,
                final Http2Settings settings) {
            return new Http2Link(decoder, encoder, settings, owner);
        }
    }
}
