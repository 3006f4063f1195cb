package io.berth.events.sources;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import io.berth.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Passes HTTP requests from loopback to a {@link ModelQueue}, and injects faults. */
final class QueueProxy extends LoopbackSqs {
    enum Fault {
        NONE,
        /** The response is late. */
        DELAY,
        ERROR,
        THROTTLE,
        DENIAL,
        /** The request takes effect, but its response breaks off. */
        CUT,
        /** The first entry of a batch request fails. Any other request fails as a whole. */
        PART
    }

    /**
     * Chooses a request's fault from its action and its number, which starts at 1 for each action.
     */
    volatile BiFunction<String, Integer, Fault> faults = (action, number) -> Fault.NONE;

    private final Map<String, Integer> counts = new ConcurrentHashMap<>();
    private final ModelQueue queue;

    QueueProxy(final ModelQueue queue) throws IOException {
        super("proxy");
        this.queue = queue;
    }

    int count(final String action) {
        return counts.getOrDefault(action, 0);
    }

    @Override
    void serve(final HttpExchange exchange) throws IOException {
        final String action =
                exchange.getRequestHeaders().getFirst("X-Amz-Target").replace("AmazonSQS.", "");
        final ObjectNode request = (ObjectNode) Json.MAPPER.readTree(exchange.getRequestBody());
        final Fault fault = faults.apply(action, counts.merge(action, 1, Integer::sum));
        try {
            switch (fault == Fault.PART && !request.has("Entries") ? Fault.ERROR : fault) {
                case ERROR -> respond(exchange, 500, Json.object().put("__type", "InternalError"));
                case THROTTLE ->
                        respond(exchange, 400, Json.object().put("__type", "RequestThrottled"));
                case DENIAL -> respond(exchange, 403, Json.object().put("__type", "AccessDenied"));
                case CUT -> {
                    queue.respond(action, request);
                    exchange.sendResponseHeaders(200, 100);
                    exchange.getResponseBody().write('{');
                    exchange.getResponseBody().flush();
                    throw new IOException("the server closes the connection");
                }
                case PART -> {
                    final JsonNode first = request.withArrayProperty("Entries").remove(0);
                    final ObjectNode response = queue.respond(action, request);
                    ModelQueue.refuse(response, first, "InternalError", false);
                    respond(exchange, 200, response);
                }
                default -> {
                    final ObjectNode response = queue.respond(action, request);
                    new CountDownLatch(1)
                            .await(fault == Fault.DELAY ? 100 : 0, TimeUnit.MILLISECONDS);
                    respond(exchange, 200, response);
                }
            }
        } catch (final InterruptedException closed) {
            exchange.close();
        }
    }

    private static void respond(final HttpExchange exchange, final int status, final JsonNode body)
            throws IOException {
        final byte[] bytes = Json.bytes(body);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
