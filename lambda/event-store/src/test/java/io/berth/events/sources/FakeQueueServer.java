package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;

/**
 * An SQS server on loopback, whose queues behave as their names say. Any other queue is never
 * empty.
 */
final class FakeQueueServer extends LoopbackSqs {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String MESSAGE =
            """
        {"Messages":[{"MessageId":"1","ReceiptHandle":"r","Body":"a","MD5OfBody":"0cc175b9c0f1b6a831c399e269772661"}]}""";

    FakeQueueServer() throws IOException {
        super("fake");
    }

    @Override
    void serve(final HttpExchange exchange) throws IOException {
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
}
