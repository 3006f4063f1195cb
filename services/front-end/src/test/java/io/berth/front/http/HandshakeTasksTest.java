package io.berth.front.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIMatcher;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HandshakeTasksTest {
    private final AtomicInteger handshakes = new AtomicInteger();

    /** Counts each handshake that the server works on, and then fails it. */
    private final SNIMatcher counter =
            new SNIMatcher(StandardConstants.SNI_HOST_NAME) {
                @Override
                public boolean matches(final SNIServerName name) {
                    handshakes.incrementAndGet();
                    return false;
                }
            };

    private SslContext countingContext() throws Exception {
        final KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(null, null);
        return new DelegatingSslContext(
                SslContextBuilder.forServer(keys).sslProvider(SslProvider.JDK).build()) {
            @Override
            protected void initEngine(final SSLEngine engine) {
                final SSLParameters parameters = engine.getSSLParameters();
                parameters.setSNIMatchers(List.of(counter));
                engine.setSSLParameters(parameters);
            }
        };
    }

    private static String clientHello() throws Exception {
        final SSLEngine client = SSLContext.getDefault().createSSLEngine("web.localhost", 443);
        client.setUseClientMode(true);
        final ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        return StandardCharsets.ISO_8859_1.decode(hello.flip()).toString();
    }

    @Test
    void shouldSkipClientsThatLeftWhileTheServerWasPaused() throws Exception {
        assumeTrue(Epoll.isAvailable(), "only epoll reports data and its end together");
        final SslContext context = countingContext();
        final String hello = clientHello();
        try (Served served =
                new Served(
                        new Routes(),
                        server ->
                                server.requireTls(
                                        host -> CompletableFuture.completedFuture(context)))) {
            final CompletableFuture<Void> resumed = new CompletableFuture<>();
            served.server.forEachLoop(loop -> pause(loop, resumed));
            try {
                for (int i = 0; i < 20; i++) {
                    served.send(hello).close();
                }
            } finally {
                resumed.complete(null);
            }

            served.send(hello).rest();

            assertEquals(1, handshakes.get());
            assertTrue(served.server.drain(TimeUnit.SECONDS.toNanos(30)));
            assertEquals(List.of(), served.log);
        }
    }

    private static void pause(final Executor loop, final CompletableFuture<Void> resumed) {
        final CompletableFuture<Void> paused = new CompletableFuture<>();
        loop.execute(
                () -> {
                    paused.complete(null);
                    resumed.join();
                });
        paused.join();
    }

    @Test
    void shouldCloseAConnectionWhoseTaskHasWaitedTooLong() throws Exception {
        final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            final NioSocketChannel channel =
                    new NioSocketChannel(SocketChannel.open(peer.getLocalSocketAddress()));
            loops.register(channel).sync();
            final AtomicLong nowNs = new AtomicLong();

            new HandshakeTasks(
                            channel,
                            Runnable::run,
                            () -> nowNs.addAndGet(HandshakeTasks.MAX_WAIT_NS + 1))
                    .execute(handshakes::incrementAndGet);

            channel.closeFuture().sync();
            assertEquals(0, handshakes.get());
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
