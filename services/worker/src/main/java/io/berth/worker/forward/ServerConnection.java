package io.berth.worker.forward;

import io.berth.transport.ShortWrites;
import io.berth.wire.PassThrough;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.util.List;

/** A connection to a server, which carries one request at a time. Runs on the event loop. */
final class ServerConnection extends ChannelInboundHandlerAdapter {
    /**
     * Receives the response to a request. Either {@link #onEnd} or {@link #onBroken} comes last.
     */
    interface Listener {
        void onHead(HttpResponse head);

        default void onContent(final ByteBuf content) {}

        /** All bytes that have arrived so far were passed on, and more are to come. */
        default void onPause() {}

        void onEnd();

        void onBroken(String reason);
    }

    final InetAddress address;

    private Channel channel;
    private boolean hasTls;
    private Listener listener;
    private boolean isHeadRequest;
    private boolean isInformational;
    private boolean isReusable = true;

    ServerConnection(final InetAddress address) {
        this.address = address;
    }

    void addTo(final Channel ofServer, final boolean isEncrypted) {
        channel = ofServer;
        hasTls = isEncrypted;
        // Netty counts a header without its line end, so a passed head can be half as long again.
        final HttpDecoderConfig limits =
                new HttpDecoderConfig()
                        .setMaxHeaderSize(PassThrough.MAX_HEAD / 2)
                        .setMaxChunkSize(64 << 10)
                        // The response is written anew, so no caller sees these irregularities.
                        .setStrictLineParsing(false)
                        .setAllowDuplicateContentLengths(true);
        channel.pipeline()
                .addLast(
                        new HttpResponseDecoder(limits) {
                            @Override
                            protected boolean isContentAlwaysEmpty(final HttpMessage message) {
                                return isHeadRequest || super.isContentAlwaysEmpty(message);
                            }
                        },
                        this);
    }

    boolean isOpen() {
        return isReusable && channel.isActive();
    }

    void send(final RequestWriter.Request request, final Listener receiver) {
        listener = receiver;
        isHeadRequest = request.method().equals("HEAD");
        if (hasTls) {
            channel.writeAndFlush(Unpooled.wrappedBuffer(request.head(), request.body()));
        } else {
            ShortWrites.writeAndFlush(channel, channel, List.of(request.head(), request.body()));
        }
    }

    /** Stops or resumes reading, so that a slow reader holds the server back. */
    void setReading(final boolean isReading) {
        channel.config().setAutoRead(isReading);
    }

    /** Tells the server that its caller has left, and reads on until it ends or closes. */
    void shutDownOutput() {
        isReusable = false;
        setReading(true);
        // This bypasses TLS, because version 1.2 would close both directions.
        ((DuplexChannel) channel).shutdownOutput();
    }

    /** Closes the connection, and tells the listener nothing. */
    void close() {
        listener = null;
        isReusable = false;
        channel.close();
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        try {
            if (listener == null || !(message instanceof final HttpObject part)) {
                close();
            } else if (part.decoderResult().isFailure()) {
                breakOff(
                        "its response is cut off or is not HTTP: "
                                + part.decoderResult().cause().getMessage());
            } else {
                read(part);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(final HttpObject part) {
        if (part instanceof final HttpResponse head) {
            if (head.status().code() == 101) {
                breakOff("it switched to another protocol");
                return;
            }
            isInformational = head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
            if (!isInformational) {
                // After an exception, some servers close the connection without announcing it.
                isReusable &= HttpUtil.isKeepAlive(head) && head.status().code() < 500;
                listener.onHead(head);
            }
        }
        if (part instanceof final HttpContent content && !isInformational && listener != null) {
            listener.onContent(content.content());
            if (part instanceof LastHttpContent && listener != null) {
                end();
            }
        }
    }

    private void end() {
        final Listener ended = listener;
        listener = null;
        // A server that responds early would take the rest of the body for the next request.
        if (!isReusable
                || channel.bytesBeforeUnwritable()
                        < channel.config().getWriteBufferHighWaterMark()) {
            close();
        } else {
            setReading(true);
        }
        ended.onEnd();
    }

    @Override
    public void channelReadComplete(final ChannelHandlerContext context) {
        if (listener != null) {
            listener.onPause();
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        breakOff("it closed the connection");
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        breakOff("the connection failed: " + cause.getMessage());
    }

    private void breakOff(final String reason) {
        final Listener broken = listener;
        close();
        if (broken != null) {
            broken.onBroken(reason);
        }
    }
}
