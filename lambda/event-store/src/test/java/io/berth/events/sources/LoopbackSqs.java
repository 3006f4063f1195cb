package io.berth.events.sources;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.events.Broker;
import io.berth.testing.HttpServers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP server on loopback that the tenant {@code shop} uses as its SQS broker. */
abstract class LoopbackSqs implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
    private final String name;

    LoopbackSqs(final String name) throws IOException {
        this.name = name;
        server.createContext("/", this::serve);
        server.setExecutor(threads);
        server.start();
    }

    abstract void serve(HttpExchange exchange) throws IOException;

    Broker broker() {
        final String url = "http://127.0.0.1:" + server.getAddress().getPort();
        return new Broker(name, Broker.Kind.SQS, url, "us-east-1", List.of("shop"), Map.of());
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
