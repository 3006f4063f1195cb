package io.berth.proof.servers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * Stands in for a model server on loopback. It runs as many requests at once as it has slots, each
 * for as long as its header X-Ms says, and responds with its port and the bytes of the body that
 * began an earlier one.
 */
@ChannelHandler.Sharable
final class ModelServer extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final int MAX_BODY = 1 << 20;

    final int port;

    /** The most requests that it has had at once. Only the loop writes this. */
    volatile int most;

    private final Teams teams;

    /** The hashes of all beginnings that end with a message. Nothing is ever evicted. */
    private final Set<Long> cache = new HashSet<>();

    private final long[] freeAtNs;
    private int open;

    /** Counts each team's requests at all servers of one loop, by the header X-Team. */
    static final class Teams {
        final Map<String, Integer> most = new ConcurrentHashMap<>();
        private final Map<String, Integer> open = new HashMap<>();
    }

    ModelServer(final EventLoop loop, final int slots, final Teams teams) {
        freeAtNs = new long[slots];
        Arrays.fill(freeAtNs, System.nanoTime());
        this.teams = teams;
        port = SerialServer.listen(loop, MAX_BODY, this);
    }

    @Override
    protected void channelRead0(final ChannelHandlerContext caller, final FullHttpRequest request) {
        final String team = request.headers().get("X-Team", "");
        teams.most.merge(team, teams.open.merge(team, 1, Integer::sum), Math::max);
        most = Math.max(most, ++open);
        final String body = port + " " + cachedOf(request.content());
        final byte[] response =
                "HTTP/1.1 200 OK\r\nKeep-Alive: timeout=5\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(body.length(), body)
                        .getBytes(US_ASCII);
        final long nowNs = System.nanoTime();
        Arrays.sort(freeAtNs);
        freeAtNs[0] =
                Math.max(nowNs, freeAtNs[0])
                        + TimeUnit.MILLISECONDS.toNanos(request.headers().getInt("X-Ms", 0));
        caller.executor()
                .schedule(
                        () -> {
                            open--;
                            teams.open.merge(team, -1, Integer::sum);
                            caller.writeAndFlush(Unpooled.wrappedBuffer(response));
                        },
                        freeAtNs[0] - nowNs,
                        TimeUnit.NANOSECONDS);
    }

    private int cachedOf(final ByteBuf body) {
        final CRC32C sum = new CRC32C();
        int cached = 0;
        int from = 0;
        for (int end = body.indexOf(0, body.writerIndex(), (byte) '}');
                end > 0;
                end = body.indexOf(from, body.writerIndex(), (byte) '}')) {
            sum.update(body.nioBuffer(from, end + 1 - from));
            from = end + 1;
            cached = cache.add(sum.getValue() << Integer.SIZE | from) ? cached : from;
        }
        return cached;
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext caller, final Throwable cause) {
        caller.close();
    }
}
