package io.berth.upstream;

import io.berth.wire.PassThrough;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetAddress;
import javax.net.ssl.SSLException;

/** A connection of HTTP/2 to a server, whose streams carry the requests. Runs on the event loop. */
final class MultiplexedConnection extends ChannelInboundHandlerAdapter implements Http2Link.Owner {
    /** A connection is replaced well before its stream IDs run out. */
    private static final int LAST_STREAM = 1 << 30;

    final InetAddress address;

    /** Completes with the server's settings, which say how many streams it takes. */
    final Promise<Void> ready;

    long usedNs = System.nanoTime();

    private final Channel channel;
    private final Http2Link link;

    MultiplexedConnection(final InetAddress address, final Channel channel) {
        this.address = address;
        this.channel = channel;
        ready = channel.eventLoop().newPromise();
        link = Http2Link.toServer(PassThrough.MAX_HEAD / 2, this);
    }

    /** Adds the codec and this handler to the new channel. */
    void install() {
        channel.pipeline().addLast(link, this);
    }

    boolean takesStreams() {
        return channel.isActive()
                && !link.connection().goAwayReceived()
                && link.connection().local().lastStreamCreated() < LAST_STREAM;
    }

    boolean hasRoom() {
        return takesStreams() && link.connection().local().canOpenStream();
    }

    boolean isInUse() {
        return link.connection().numActiveStreams() > 0;
    }

    /** Opens a stream, on which a request must be sent before the next one is opened. */
    ServerConnection openStream() {
        final StreamCarrier stream = new StreamCarrier(link);
        final ServerConnection connection = new ServerConnection(address, channel, stream);
        stream.receiver = connection;
        return connection;
    }

    void close() {
        channel.close();
    }

    @Override
    public void onSettings() {
        ready.trySuccess(null);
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
