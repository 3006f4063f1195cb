package io.berth.worker.extension;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.isolation.Guest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends batches to a subscriber's listener, over one connection while that lasts. Redirects are not
 * followed, and a listener that says more than a short response is disconnected.
 */
final class TelemetryLink {
    private static final int LONGEST_RESPONSE = 16 << 10;

    private final Subscription subscription;
    private final Guest guest;
    private final EventLoop loop;
    private final Consumer<Boolean> onDelivery;
    private Channel channel;
    private boolean isAwaitingOutcome;
    private boolean isWritten;
    private boolean isClosed;
    private int receivedBytes;

    /**
     * @param onDelivery learns once for each batch whether the listener has accepted it.
     */
    TelemetryLink(
            final Subscription subscription,
            final Guest guest,
            final EventLoop loop,
            final Consumer<Boolean> onDelivery) {
        this.subscription = subscription;
        this.guest = guest;
        this.loop = loop;
        this.onDelivery = onDelivery;
    }

    /** Sends a batch. The outcome of the previous one must have been reported. */
    void send(final List<byte[]> batch) {
        if (channel != null && channel.isActive()) {
            write(batch);
            return;
        }
        channel = null;
        receivedBytes = 0;
        final ChannelInitializer<Channel> handlers =
                new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(final Channel opened) {
                        opened.pipeline().addLast(new Meter());
                        if (isHttp()) {
                            opened.pipeline().addLast(new HttpResponseDecoder());
                        }
                        opened.pipeline().addLast(new Responses());
                    }
                };
        guest.connect(subscription.port(), handlers)
                .whenCompleteAsync((opened, failure) -> connected(opened, batch), loop);
    }

    private void connected(final Channel opened, final List<byte[]> batch) {
        channel = opened;
        if (isClosed) {
            close();
        } else if (opened == null || !opened.isActive()) {
            onDelivery.accept(false);
        } else {
            write(batch);
        }
    }

    private boolean isHttp() {
        return subscription.requestLine() != null;
    }

    private void write(final List<byte[]> batch) {
        final Channel used = channel;
        isAwaitingOutcome = true;
        isWritten = false;
        receivedBytes = 0;
        used.writeAndFlush(encode(batch))
                .addListener(
                        written -> {
                            isWritten |= used == channel && written.isSuccess();
                            if (!written.isSuccess() || !isHttp()) {
                                conclude(used, written.isSuccess(), written.isSuccess());
                            }
                        });
    }

    private ByteBuf encode(final List<byte[]> batch) {
        final int length = batch.stream().mapToInt(record -> record.length + 1).sum();
        final String head =
                isHttp()
                        ? subscription.requestLine()
                                + " HTTP/1.1\r\nHost: "
                                + Subscription.HOST
                                + ":"
                                + subscription.port()
                                + "\r\nContent-Type: application/json\r\nContent-Length: "
                                + (length + 1)
                                + "\r\n\r\n["
                        : "";
        final ByteBuf bytes = Unpooled.buffer(head.length() + length);
        bytes.writeCharSequence(head, US_ASCII);
        batch.forEach(record -> bytes.writeBytes(record).writeByte(isHttp() ? ',' : '\n'));
        return isHttp() ? bytes.setByte(bytes.writerIndex() - 1, ']') : bytes;
    }

    private void conclude(final Channel used, final boolean isAccepted, final boolean isReusable) {
        final boolean isNews = used == channel && isAwaitingOutcome && !isClosed;
        isAwaitingOutcome &= !isNews;
        if (!isReusable) {
            used.close();
        }
        if (isNews) {
            onDelivery.accept(isAccepted);
        }
    }

    void close() {
        isClosed = true;
        if (channel != null) {
            channel.close();
        }
    }

    private final class Meter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(final ChannelHandlerContext context, final Object bytes) {
            receivedBytes += ((ByteBuf) bytes).readableBytes();
            if (receivedBytes > LONGEST_RESPONSE) {
                ReferenceCountUtil.release(bytes);
                context.close();
            } else {
                context.fireChannelRead(bytes);
            }
        }
    }

    private final class Responses extends ChannelInboundHandlerAdapter {
        private HttpResponse head;

        @Override
        public void channelRead(final ChannelHandlerContext context, final Object message) {
            ReferenceCountUtil.release(message);
            if (message instanceof final HttpObject part && part.decoderResult().isFailure()) {
                conclude(context.channel(), false, false);
                return;
            }
            if (message instanceof final HttpResponse response) {
                head = response;
            }
            if (message instanceof LastHttpContent
                    && head.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
                // Unless the request was written, a listener could pile up requests on the worker.
                conclude(context.channel(), isSuccess(), isWritten && HttpUtil.isKeepAlive(head));
                head = null;
            }
        }

        private boolean isSuccess() {
            return head != null && head.status().codeClass() == HttpStatusClass.SUCCESS;
        }

        @Override
        public void channelInactive(final ChannelHandlerContext context) {
            conclude(context.channel(), isSuccess(), false);
        }

        @Override
        public void exceptionCaught(final ChannelHandlerContext context, final Throwable problem) {
            context.close();
        }
    }
}
