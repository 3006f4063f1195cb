package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.berth.events.Mapping;
import io.berth.events.NewEvent;
import io.berth.events.state.Command;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * The records of a partition that have been read but not handled. One batch at a time runs, from
 * its head.
 */
final class KafkaPartition {
    static final long NO_OFFSET = -1;

    /**
     * What fits into an entry of the store's log. A larger record leaves a {@link
     * KafkaPlaceholder}.
     */
    private static final int MAX_KEPT_BYTES = 1_900_000;

    final TopicPartition id;

    /** The number of records in the batch that is running, or 0. */
    int running;

    /** The failed runs of the record at the head. */
    int runs;

    /** The failures and refusals in a row. */
    int setbacks;

    long retryAtMs;

    /**
     * The records that the last call has left, which no newer ones join while they use up retries.
     */
    int unfinished;

    /** Why the record at the head has not been handled, or empty. */
    String problem = "";

    /** The offset to read next, or {@link #NO_OFFSET} for the beginning. */
    long next;

    long committed = NO_OFFSET;

    private final Mapping mapping;
    private final HeldBytes heldBytes;
    private final Deque<Held> held = new ArrayDeque<>();
    private long bytes;

    /** The limit on a batch, which shrinks when one is refused and slowly grows again. */
    private long batchBytes = Poller.MAX_EVENT_BYTES;

    /**
     * A record with its JSON. {@code readMs} is on the poller's clock. The JSON of an oversized
     * record has only its position.
     */
    record Held(long offset, long timestamp, long readMs, byte[] json, boolean isOversized) {}

    KafkaPartition(
            final TopicPartition id,
            final long start,
            final Mapping mapping,
            final HeldBytes heldBytes) {
        this.id = id;
        next = start;
        this.mapping = mapping;
        this.heldBytes = heldBytes;
    }

    /** Holds a record, or skips it if the filter rejects its JSON. */
    void add(final ConsumerRecord<ByteBuffer, ByteBuffer> record, final Predicate<byte[]> filter) {
        // Base64 takes four bytes for three.
        final boolean isOversized =
                KafkaPollBudget.bytesOf(record.headers())
                                + 4L
                                        * (record.serializedKeySize()
                                                + record.serializedValueSize())
                                        / 3
                        > Poller.MAX_RECORD_BYTES;
        final byte[] text =
                (isOversized ? positionOf(record.offset(), record.timestamp()) : jsonOf(record))
                        .toString()
                        .getBytes(UTF_8);
        if (isOversized || filter.test(text)) {
            held.add(
                    new Held(
                            record.offset(),
                            record.timestamp(),
                            Poller.nowMs(),
                            text,
                            isOversized));
            count(text.length);
        }
        next = record.offset() + 1;
    }

    private ObjectNode jsonOf(final ConsumerRecord<ByteBuffer, ByteBuffer> record) {
        final ObjectNode json =
                positionOf(record.offset(), record.timestamp())
                        .put("timestampType", record.timestampType().name());
        if (record.key() != null) {
            json.put("key", bytesOf(record.key()));
        }
        if (record.value() != null) {
            json.put("value", bytesOf(record.value()));
        }
        final ArrayNode headers = json.putArray("headers");
        for (final Header header : record.headers()) {
            // Lambda gives a header's bytes as a list of signed numbers.
            final byte[] value = Objects.requireNonNullElse(header.value(), new byte[0]);
            headers.addObject()
                    .putRawValue(
                            header.key(), new RawValue(Arrays.toString(value).replace(" ", "")));
        }
        return json;
    }

    private static byte[] bytesOf(final ByteBuffer buffer) {
        final byte[] copy = new byte[buffer.remaining()];
        buffer.duplicate().get(copy);
        return copy;
    }

    private ObjectNode positionOf(final long offset, final long timestamp) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("topic", id.topic())
                .put("partition", id.partition())
                .put("offset", offset)
                .put("timestamp", timestamp);
    }

    private void count(final long moreBytes) {
        bytes += moreBytes;
        heldBytes.add(moreBytes);
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** Returns whether it holds the next batch besides one that may be running. */
    boolean hasEnough() {
        return held.size() >= 2 * mapping.batching().size() || bytes >= Poller.MAX_EVENT_BYTES;
    }

    /** Returns whether a batch is full, or has waited for its window. */
    boolean isDue(final long nowMs) {
        return running == 0
                && !held.isEmpty()
                && nowMs >= retryAtMs
                && (held.size() >= mapping.batching().size()
                        || bytes >= Poller.MAX_EVENT_BYTES
                        || nowMs - held.peek().readMs >= mapping.batching().windowMs());
    }

    /** Returns the first records, as many as fit into one event but at least one. */
    List<Held> nextBatch() {
        final int most = runs > 0 ? unfinished : mapping.batching().size();
        final List<Held> batch = new ArrayList<>();
        long size = 0;
        for (final Held record : held) {
            size += record.isOversized ? Poller.MAX_RECORD_BYTES : record.json.length + 1;
            if (batch.size() == most || !batch.isEmpty() && size > batchBytes) {
                break;
            }
            batch.add(record);
        }
        return batch;
    }

    /** Limits the next batches to half the size of this one. */
    void halve(final List<Held> batch) {
        batchBytes = batch.stream().mapToLong(record -> record.json.length + 1).sum() / 2;
    }

    /** Returns the offset at which another poller would have to continue. */
    long firstUnhandled() {
        return held.isEmpty() ? next : held.peek().offset;
    }

    boolean isCommitted() {
        return committed == firstUnhandled();
    }

    /** Moves the offset past the first records. */
    void advance(final int count) {
        for (int i = 0; i < count; i++) {
            final Held record = held.remove();
            count(-record.json.length);
            batchBytes = Math.min(Poller.MAX_EVENT_BYTES, batchBytes + record.json.length / 8);
            runs = 0;
            setbacks = 0;
            problem = "";
        }
    }

    /** Forgets all records, which the next poller reads again. */
    void clear() {
        held.clear();
        count(-bytes);
    }

    /** Returns the text by which a response names a record. */
    String identifierOf(final Held record) {
        return id + "@" + record.offset;
    }

    /** Reads an {@code itemIdentifier} into the form of {@link #identifierOf}. */
    static String identify(final JsonNode item) {
        return item.path("partition").asText() + '@' + item.path("offset").asText();
    }

    byte[] eventOf(final List<Held> records) {
        final String before =
                "{\"eventSource\":\"SelfManagedKafka\",\"bootstrapServers\":%s,\"records\":{%s:["
                        .formatted(
                                TextNode.valueOf(mapping.source().address()),
                                TextNode.valueOf(id.toString()));
        return EventJson.join(before, records.stream().map(Held::json).toList(), "]}}");
    }

    /**
     * Returns the command that keeps a record as a failed event. Its ID is the same if it is given
     * up again.
     */
    Command.KeepFailed giveUp(final Held record, final String condition, final String error) {
        final Held kept =
                record.json.length <= MAX_KEPT_BYTES
                        ? record
                        : new Held(
                                record.offset,
                                record.timestamp,
                                0,
                                positionOf(record.offset, record.timestamp)
                                        .toString()
                                        .getBytes(UTF_8),
                                true);
        return new Command.KeepFailed(
                NewEvent.idOf(
                        "record "
                                + mapping.id()
                                + ' '
                                + identifierOf(record)
                                + ' '
                                + record.timestamp),
                mapping.target(),
                eventOf(List.of(kept)),
                runs,
                condition,
                kept.isOversized
                        ? "Only the position of "
                                + identifierOf(record)
                                + " is kept"
                                + (error.isEmpty() ? "" : ": " + error)
                        : error);
    }
}
