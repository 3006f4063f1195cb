package io.berth.front.http;

import io.berth.client.InvokeOptions;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.invoke.Streams;
import io.berth.front.trace.Tracer;
import io.berth.invoker.Invoker;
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

    public final List<String> log = new CopyOnWriteArrayList<>();
    final HttpServer server;
    private final List<Peer> peers = new ArrayList<>();
    final int port;

    /** Serves the routes without keys, and with limits that no test reaches. */
    public Served(final Routes routes) throws IOException {
        this(routes, any -> {});
    }

    Served(final Routes routes, final Consumer<HttpServer> setUp) throws IOException {
        this(routes, new LoopbackAuthenticator(), ROOMY, setUp);
    }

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

    /** Returns the Invoke routes without tracing, for which every function exists. */
    public static InvokeRoutes invokeRoutes(final Invoker invoker) {
        return new InvokeRoutes(
                invoker,
                new Streams(invoker, 1 << 20),
                InvokeOptions.defaults(),
                any -> true,
                Tracer.OFF);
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

    /** Sends these bytes on a new connection, which stays open. */
    public Peer send(final String text) throws IOException {
        return connect().send(text);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(peers);
        server.close();
    }
}
