package io.berth.front.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.SocketFactory;
import org.agrona.CloseHelper;

/** A server on a free port of loopback, and its peers. */
public final class Served implements AutoCloseable {
    public static final HttpLimits ROOMY =
            new HttpLimits(100, 64 << 20, TimeUnit.MINUTES.toNanos(5));

    final List<String> log = new CopyOnWriteArrayList<>();
    final HttpServer server;
    private final List<Peer> peers = new ArrayList<>();
    private final int port;

    public Served(final Routes routes, final Authenticator gate, final HttpLimits limits)
            throws IOException {
        this(routes, gate, limits, any -> {});
    }

    public Served(
            final Routes routes,
            final Authenticator gate,
            final HttpLimits limits,
            final Consumer<HttpServer> setUp)
            throws IOException {
        server = new HttpServer(routes, gate, limits, log::add);
        setUp.accept(server);
        port = server.listen(new InetSocketAddress("127.0.0.1", 0));
    }

    public Peer connect() throws IOException {
        return connect(SocketFactory.getDefault());
    }

    Peer connect(final SocketFactory sockets) throws IOException {
        final Peer peer = new Peer(sockets.createSocket(), port);
        peers.add(peer);
        return peer;
    }

    /** One request on a connection of its own. */
    public Peer.Answer ask(final String line, final String body, final String... headers)
            throws IOException {
        try (Peer peer = connect()) {
            return peer.send(Peer.request(line, body, headers)).answer();
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(peers);
        server.close();
    }
}
