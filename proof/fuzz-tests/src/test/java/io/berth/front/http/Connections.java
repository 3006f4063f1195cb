package io.berth.front.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A connection of a front end without a socket. */
public final class Connections {
    private Connections() {}

    /** Sends the bytes and closes. @return the server's own failures, and what it still holds. */
    public static List<String> faultsOf(
            final Routes routes, final Authenticator gate, final byte[] bytes) {
        final List<String> faults = new ArrayList<>();
        final HttpLimits limits = new HttpLimits(10, 1 << 20, TimeUnit.HOURS.toNanos(1));
        final Traffic traffic = new Traffic(limits);
        final Connection connection =
                new Connection(new RequestRouter(routes, gate, faults::add), traffic, limits);
        final EmbeddedChannel channel =
                new EmbeddedChannel(
                        new HttpRequestDecoder(), new HttpResponseEncoder(), connection) {
                    @Override
                    protected InetSocketAddress remoteAddress0() {
                        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
                    }
                };
        channel.writeInbound(Unpooled.copiedBuffer(bytes));
        channel.finishAndReleaseAll();
        if (traffic.connections.get() + traffic.running.total() + traffic.bodyBytes.total() != 0) {
            faults.add("a closed connection still holds something");
        }
        return faults;
    }
}
