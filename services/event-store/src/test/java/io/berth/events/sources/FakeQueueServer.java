package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.events.Broker;
import io.berth.metrics.HttpServers;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.zip.GZIPOutputStream;

/**
 * An SQS server on loopback, whose queues behave as their names say. Any other queue is never
 * empty.
 */
final class FakeQueueServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String MESSAGE =
            """
        {"Messages":[{"MessageId":"1","ReceiptHandle":"r","Body":"a","MD5OfBody":"0cc175b9c0f1b6a831c399e269772661"}]}""";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));

    FakeQueueServer() throws IOException {
        server.createContext("/", this::respond);
        server.setExecutor(threads);
        server.start();
    }

    Broker broker() {
        return new Broker(
                "fake",
                Broker.Kind.SQS,
                "http://127.0.0.1:" + server.getAddress().getPort(),
                "us-east-1",
                List.of("shop"),
                Map.of());
    }

    private void respond(final HttpExchange exchange) throws IOException {
        final JsonNode request = JSON.readTree(exchange.getRequestBody());
        final String name = request.path("QueueName").asText();
        final boolean receives = request.has("MaxNumberOfMessages");
        if (name.equals("compressed")) {
            exchange.getResponseHeaders().add("Content-Encoding", "gzip");
        }
        exchange.sendResponseHeaders(name.equals("endless-error") ? 500 : 200, 0);
        try (OutputStream out = exchange.getResponseBody()) {
            if (name.startsWith("endless")
                    || receives && request.path("QueueUrl").asText().endsWith("/floods")) {
                flood(out);
            } else if (name.equals("compressed")) {
                flood(new GZIPOutputStream(out));
            } else {
                out.write(
                        (receives
                                        ? MESSAGE
                                        : "{\"QueueUrl\":\""
                                                + broker().address()
                                                + '/'
                                                + name
                                                + "\"}")
                                .getBytes(UTF_8));
            }
        }
    }

    /**
     * Writes a list of objects, each of which takes far more heap than text, until the client
     * leaves.
     */
    private static void flood(final OutputStream out) throws IOException {
        out.write("{\"Messages\":[".getBytes(UTF_8));
        final byte[] more = "{},".repeat(10_000).getBytes(UTF_8);
        while (true) {
            out.write(more);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
