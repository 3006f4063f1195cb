package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.events.Mapping;
import io.berth.events.QueueArn;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.SqsException;

/**
 * The messages that one thread has received and still holds. It keeps them invisible to other
 * consumers.
 */
final class SqsBatch implements AutoCloseable {
    /** The most messages in one request. */
    static final int PER_REQUEST = 10;

    private final Queue queue;
    private final Mapping.Source source;
    private final HeldBytes heldBytes;
    private final List<Held> held = new ArrayList<>();
    private long extendAtMs;

    /** A queue, with the time for which a received message is invisible. */
    record Queue(SqsClient client, String url, int visibilityS) {
        static Queue of(final SqsClient client, final QueueArn arn) {
            final String url = SqsClients.urlOf(client, arn);
            final String seconds =
                    client.getQueueAttributes(
                                    request ->
                                            request.queueUrl(url)
                                                    .attributeNames(
                                                            QueueAttributeName.VISIBILITY_TIMEOUT))
                            .attributes()
                            .getOrDefault(QueueAttributeName.VISIBILITY_TIMEOUT, "30");
            // A shorter time could not be extended before it runs out.
            return new Queue(client, url, Math.max(2, Integer.parseInt(seconds)));
        }
    }

    /** A message with its record in the event. {@code group} is null outside a FIFO queue. */
    record Held(String id, String receipt, String group, byte[] json) {}

    SqsBatch(final Queue queue, final Mapping.Source source, final HeldBytes heldBytes) {
        this.queue = queue;
        this.source = source;
        this.heldBytes = heldBytes;
    }

    int size() {
        return held.size();
    }

    /** Returns whether further messages would not fit into one event. */
    boolean isFull() {
        return held.stream().mapToLong(message -> message.json.length + 1).sum()
                >= Poller.MAX_EVENT_BYTES;
    }

    /** Waits up to this long for messages, and returns their number. */
    int receive(final int most, final int waitS) {
        final List<Message> messages =
                queue.client
                        .receiveMessage(
                                request ->
                                        request.queueUrl(queue.url)
                                                .maxNumberOfMessages(Math.min(PER_REQUEST, most))
                                                .waitTimeSeconds(waitS)
                                                .visibilityTimeout(queue.visibilityS)
                                                .messageSystemAttributeNames(
                                                        MessageSystemAttributeName.ALL)
                                                .messageAttributeNames("All"))
                        .messages();
        extendAtMs = held.isEmpty() ? Poller.nowMs() + untilExtensionMs() : extendAtMs;
        for (final Message message : messages) {
            final byte[] json = recordOf(message).toString().getBytes(UTF_8);
            held.add(
                    new Held(
                            message.messageId(),
                            message.receiptHandle(),
                            source.queue().isFifo()
                                    ? message.attributesAsStrings().get("MessageGroupId")
                                    : null,
                            json));
            heldBytes.add(json.length);
        }
        return messages.size();
    }

    private ObjectNode recordOf(final Message message) {
        final ObjectNode record =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("messageId", message.messageId())
                        .put("receiptHandle", message.receiptHandle())
                        .put("body", message.body());
        message.attributesAsStrings().forEach(record.putObject("attributes")::put);
        final ObjectNode attributes = record.putObject("messageAttributes");
        message.messageAttributes()
                .forEach(
                        (name, value) -> {
                            final ObjectNode attribute = attributes.putObject(name);
                            if (value.binaryValue() == null) {
                                attribute.put("stringValue", value.stringValue());
                            } else {
                                attribute.put(
                                        "binaryValue", value.binaryValue().asByteArrayUnsafe());
                            }
                            attribute.putArray("stringListValues");
                            attribute.putArray("binaryListValues");
                            attribute.put("dataType", value.dataType());
                        });
        return record.put(
                        "md5OfMessageAttributes",
                        message.messageAttributes().isEmpty()
                                ? null
                                : message.md5OfMessageAttributes())
                .put("md5OfBody", message.md5OfBody())
                .put("eventSource", "aws:sqs")
                .put("eventSourceARN", source.address())
                .put("awsRegion", source.queue().region());
    }

    /** Returns the first messages that fit into one event. */
    List<Held> next() {
        int count = 0;
        for (long bytes = 0;
                count < held.size()
                        && (count == 0
                                || bytes + held.get(count).json.length < Poller.MAX_EVENT_BYTES);
                count++) {
            bytes += held.get(count).json.length + 1;
        }
        return List.copyOf(held.subList(0, count));
    }

    static byte[] eventOf(final List<Held> messages) {
        return EventJson.join("{\"Records\":[", messages.stream().map(Held::json).toList(), "]}");
    }

    private long untilExtensionMs() {
        return TimeUnit.SECONDS.toMillis(queue.visibilityS) / 3;
    }

    /**
     * Extends the messages' invisibility if that is due, and returns the time until it is due next.
     */
    long keepInvisible() {
        if (Poller.nowMs() >= extendAtMs) {
            extendAtMs = Poller.nowMs() + untilExtensionMs();
            setVisibility(queue.visibilityS);
        }
        return Math.max(1, extendAtMs - Poller.nowMs());
    }

    private void setVisibility(final int seconds) {
        try {
            for (final List<ChangeMessageVisibilityBatchRequestEntry> entries :
                    requests(
                            held,
                            (id, receipt) ->
                                    ChangeMessageVisibilityBatchRequestEntry.builder()
                                            .id(id)
                                            .receiptHandle(receipt)
                                            .visibilityTimeout(seconds)
                                            .build())) {
                queue.client.changeMessageVisibilityBatch(
                        request -> request.queueUrl(queue.url).entries(entries));
            }
        } catch (final SdkException failure) {
            // The messages reappear when their time is up, which at worst delivers them twice.
        }
    }

    /**
     * Stops holding the messages of {@link #next}, and returns those to delete. Those that have
     * failed are left to the queue's retries. In a FIFO queue, so are all that follow a failure in
     * their group, or they would overtake it.
     */
    List<Held> release(final List<Held> messages, final BitSet failures) {
        final Set<String> blocked = new HashSet<>();
        final List<Held> done = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            final Held message = messages.get(i);
            if (!failures.get(i) && !blocked.contains(message.group)) {
                done.add(message);
            } else if (message.group != null) {
                blocked.add(message.group);
            }
        }
        final Set<Held> settled = new HashSet<>(messages);
        drop(message -> settled.contains(message) || blocked.contains(message.group));
        return done;
    }

    void delete(final List<Held> done) {
        for (final List<DeleteMessageBatchRequestEntry> entries :
                requests(
                        done,
                        (id, receipt) ->
                                DeleteMessageBatchRequestEntry.builder()
                                        .id(id)
                                        .receiptHandle(receipt)
                                        .build())) {
            final List<BatchResultErrorEntry> refused =
                    queue.client
                            .deleteMessageBatch(
                                    request -> request.queueUrl(queue.url).entries(entries))
                            .failed();
            if (!refused.isEmpty()) {
                throw SqsException.builder()
                        .statusCode(400)
                        .awsErrorDetails(
                                AwsErrorDetails.builder().errorCode(refused.get(0).code()).build())
                        .build();
            }
        }
    }

    private static <T> List<List<T>> requests(
            final List<Held> messages, final BiFunction<String, String, T> entry) {
        final List<List<T>> requests = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            if (i % PER_REQUEST == 0) {
                requests.add(new ArrayList<>());
            }
            requests.get(i / PER_REQUEST)
                    .add(entry.apply(Integer.toString(i), messages.get(i).receipt));
        }
        return requests;
    }

    private void drop(final Predicate<Held> which) {
        heldBytes.add(-held.stream().filter(which).mapToLong(message -> message.json.length).sum());
        held.removeIf(which);
    }

    /** Gives back the messages that have not run. */
    @Override
    public void close() {
        setVisibility(0);
        drop(message -> true);
    }
}
