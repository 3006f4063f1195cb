package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.json.Json;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeSet;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A standard queue in memory, which responds in the JSON of SQS. Its messages are numbered from 0.
 * Thread-safe.
 */
final class ModelQueue {
    volatile int visibilityS = 30;

    /** The visibility timeout that the last receive has asked for. */
    volatile int requestedS;

    private final Map<Integer, Stored> byId = new HashMap<>();
    private final TreeSet<Stored> byTime =
            new TreeSet<>(
                    Comparator.comparingLong(Stored::visibleAtMs).thenComparingInt(Stored::id));
    private int sent;

    private record Stored(int id, String body, String trace, int receives, long visibleAtMs) {
        String receipt() {
            return id + "-" + receives;
        }
    }

    synchronized void send(final String body, final String trace) {
        put(new Stored(sent++, body, trace, 0, Poller.nowMs()));
        notifyAll();
    }

    synchronized int size() {
        return byId.size();
    }

    synchronized long hiddenMs(final int id) {
        return byId.get(id).visibleAtMs - Poller.nowMs();
    }

    /**
     * Deletes a message if {@code seconds} is negative, and otherwise hides it. Only its latest
     * receipt is valid.
     */
    synchronized boolean change(final String receipt, final int seconds) {
        final Stored old = byId.get(Integer.valueOf(receipt.split("-")[0]));
        if (old == null || !old.receipt().equals(receipt)) {
            return false;
        }
        byTime.remove(byId.remove(old.id));
        if (seconds >= 0) {
            hide(old, old.receives, seconds);
        }
        return true;
    }

    private Stored hide(final Stored old, final int receives, final int seconds) {
        return put(
                new Stored(
                        old.id, old.body, old.trace, receives, Poller.nowMs() + seconds * 1_000L));
    }

    private Stored put(final Stored message) {
        byId.put(message.id, message);
        byTime.add(message);
        return message;
    }

    ObjectNode respond(final String action, final JsonNode request) throws InterruptedException {
        final ObjectNode response = Json.object();
        switch (action) {
            case "GetQueueUrl" -> response.put("QueueUrl", "q");
            case "GetQueueAttributes" ->
                    response.putObject("Attributes").put("VisibilityTimeout", "" + visibilityS);
            case "ReceiveMessage" -> receive(request, response.putArray("Messages"));

            default -> {
                for (final JsonNode entry : request.get("Entries")) {
                    if (!change(
                            entry.get("ReceiptHandle").asText(),
                            entry.path("VisibilityTimeout").asInt(-1))) {
                        refuse(response, entry, "ReceiptHandleIsInvalid", true);
                    }
                }
            }
        }
        return response;
    }

    static void refuse(
            final ObjectNode response,
            final JsonNode entry,
            final String code,
            final boolean isSendersFault) {
        response.withArrayProperty("Failed")
                .addObject()
                .put("Id", entry.get("Id").asText())
                .put("Code", code)
                .put("SenderFault", isSendersFault);
    }

    private synchronized void receive(final JsonNode request, final ArrayNode messages)
            throws InterruptedException {
        if (!hasVisible()) {
            wait(50);
        }
        requestedS = request.path("VisibilityTimeout").asInt(visibilityS);
        while (hasVisible() && messages.size() < request.get("MaxNumberOfMessages").asInt()) {
            final Stored old = byTime.pollFirst();
            final Stored next = hide(old, old.receives + 1, requestedS);
            final ObjectNode attributes =
                    messages.addObject()
                            .put("MessageId", "" + next.id)
                            .put("ReceiptHandle", next.receipt())
                            .put("Body", next.body)
                            .put("MD5OfBody", md5(next.body))
                            .putObject("Attributes");
            if (!next.trace.isEmpty()) {
                attributes.put("AWSTraceHeader", next.trace);
            }
        }
    }

    private boolean hasVisible() {
        return !byTime.isEmpty() && byTime.first().visibleAtMs <= Poller.nowMs();
    }

    private static String md5(final String body) {
        return HexFormat.of().formatHex(Md5Utils.computeMD5Hash(body.getBytes(UTF_8)));
    }
}
