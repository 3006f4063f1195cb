package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ShortWritesTest {
    private final Random random = new Random(1);
    private final ByteArrayOutputStream expected = new ByteArrayOutputStream();
    private EventLoopGroup loops;
    private Channel channel;
    private Socket peer;

    @BeforeEach
    void connect() throws IOException, InterruptedException {
        assumeTrue(Epoll.isAvailable(), "Netty's epoll transport is not available");
        loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            channel =
                    new Bootstrap()
                            .group(loops)
                            .channel(EpollSocketChannel.class)
                            .option(ChannelOption.SO_SNDBUF, 8 << 10)
                            .option(ChannelOption.AUTO_READ, false)
                            .handler(new ChannelInboundHandlerAdapter())
                            .connect(server.getLocalSocketAddress())
                            .sync()
                            .channel();
            peer = server.accept();
            peer.setSoTimeout(20_000);
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        CloseHelper.close(peer);
        if (loops != null) {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        }
    }

    @Test
    void shouldDeliverEveryByteInOrderToAPeerThatFallsBehind() throws Exception {
        for (int round = 0; round < 5; round++) {
            ChannelFuture last = write(100, 0);
            assertTrue(last.isSuccess());
            while (last.isDone()) {
                last = write(random.nextInt(300), random.nextInt(ShortWrites.MAX_BYTES));
            }
            last = write(10, 10);

            assertPeerGetsAll();
            last.sync();
        }
    }

    @Test
    void shouldNotOvertakeWhatTheChannelHasNotFlushed() throws Exception {
        final byte[] first = bytes(50);
        channel.eventLoop().submit(() -> channel.write(Unpooled.wrappedBuffer(first))).sync();

        write(10, 10).sync();

        assertPeerGetsAll();
    }

    @Test
    void shouldFailOnAClosedChannel() throws Exception {
        channel.close().sync();

        assertFalse(write(10, 10).await().isSuccess());
    }

    private ChannelFuture write(final int head, final int body) throws Exception {
        final List<byte[]> parts = List.of(bytes(head), bytes(body));
        return channel.eventLoop()
                .submit(() -> ShortWrites.writeAndFlush(channel, channel, parts))
                .get();
    }

    private byte[] bytes(final int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        expected.writeBytes(bytes);
        return bytes;
    }

    private void assertPeerGetsAll() throws IOException {
        assertArrayEquals(
                expected.toByteArray(), peer.getInputStream().readNBytes(expected.size()));
        expected.reset();
    }
}
