package io.berth.proof.servers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequestDecoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP server on loopback that works on one request at a time, like a model server. A request's
 * body is its duration in milliseconds. It only sets timers, because threads of its own would wait
 * for a CPU, and so lengthen the requests.
 */
@ChannelHandler.Sharable
final class SerialServer extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final int MAX_BODY = 16;

    /** Like Node and llama.cpp, it says for how long it keeps a connection. */
    private static final byte[] RESPONSE =
            "HTTP/1.1 200 OK\r\nKeep-Alive: timeout=5\r\nContent-Length: 2\r\n\r\nok"
                    .getBytes(US_ASCII);

    final int port;

    /** How many requests have arrived while it had another. Only the loop writes this. */
    volatile int metBusy;

    private int open;
    private long freeAtNs;

    /** The server ends with its loop. */
    SerialServer(final EventLoop loop) {
        port = listen(loop, MAX_BODY, this);
    }

    /** Serves whole requests on a free port, which it returns. */
    static int listen(final EventLoop loop, final int maxBody, final ChannelHandler server) {
        final Channel listener =
                new ServerBootstrap()
                        .group(loop)
                        .channel(
                                Epoll.isAvailable()
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(final Channel caller) {
                                        caller.pipeline()
                                                .addLast(
                                                        new HttpRequestDecoder(),
                                                        new HttpObjectAggregator(maxBody),
                                                        server);
                                    }
                                })
                        .bind(InetAddress.getLoopbackAddress(), 0)
                        .syncUninterruptibly()
                        .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    protected void channelRead0(final ChannelHandlerContext caller, final FullHttpRequest request) {
        final long nowNs = System.nanoTime();
        final long ms = Long.parseLong(request.content().toString(US_ASCII));
        metBusy += open > 0 ? 1 : 0;
        freeAtNs = (open++ > 0 ? freeAtNs : nowNs) + TimeUnit.MILLISECONDS.toNanos(ms);
        caller.executor().schedule(() -> respond(caller), freeAtNs - nowNs, TimeUnit.NANOSECONDS);
    }

    private void respond(final ChannelHandlerContext caller) {
        open--;
        caller.writeAndFlush(Unpooled.wrappedBuffer(RESPONSE));
    }

    /**
     * A proxy may reset a connection that it no longer needs. Its callers report any other loss.
     */
    @Override
    public void exceptionCaught(final ChannelHandlerContext caller, final Throwable cause) {
        caller.close();
    }
}
