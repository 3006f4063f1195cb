package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Target;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Finds the start of a new group with LATEST. A record is (o)ld, (n)ew or from the (f)uture. */
@Timeout(60)
class KafkaStartTest {
    private static final TopicPartition PARTITION = PlayedTarget.PARTITION;
    private static final long ENABLED_MS = 1_000;
    private static final Map<Character, Long> TIMES_MS =
            Map.of('o', ENABLED_MS - 1, 'n', ENABLED_MS, 'f', Long.MAX_VALUE);

    @Test
    void shouldDeliverAFirstRecordThatIsDatedInTheFuture() {
        assertEquals(0, startOf("f"));
        assertEquals(2, startOf("oofn"));
        assertEquals(1, startOf("o" + "f".repeat(2_500)));
    }

    @Test
    void shouldSkipOnlyTheOldRecordsBehindOneThatIsDatedInTheFuture() {
        assertEquals(3, startOf("foo"));
        assertEquals(3, startOf("foofn"));
        assertEquals(2, startOf("fono"));
        assertEquals(1_501, startOf("f" + "o".repeat(1_500) + "n".repeat(1_500)));
    }

    private static long startOf(final String records) {
        final Mapping mapping =
                new Mapping(
                        UUID.randomUUID(),
                        Target.of("t", "f"),
                        new Mapping.Source(
                                Broker.Kind.KAFKA,
                                "127.0.0.1:9",
                                "orders",
                                "group",
                                Mapping.Source.LATEST),
                        PlayedTarget.mappingOf(PlayedTarget.TOPIC, 1).batching(),
                        true,
                        "",
                        ENABLED_MS);
        final Broker broker =
                new Broker("k", Broker.Kind.KAFKA, "127.0.0.1:9", "", List.of("t"), Map.of());
        final KafkaPoller poller =
                new KafkaPoller(mapping, broker, new Pollers.Shared(null, warning -> {})) {
                    @Override
                    Topic connect() {
                        return new Topic(records);
                    }

                    @Override
                    KafkaTopicId connectForId() {
                        return limit -> "id";
                    }
                };
        try (KafkaReader reader = new KafkaReader(poller)) {
            reader.connect();
            return reader.partitions().iterator().next().next;
        }
    }

    /** Unlike its superclass, it returns a record again after a seek. */
    private static final class Topic extends MockConsumer<ByteBuffer, ByteBuffer> {
        private final String records;

        Topic(final String records) {
            super("none");
            this.records = records;
            PlayedTarget.fill(this, records.length());
        }

        private long timeOf(final long offset) {
            return TIMES_MS.get(records.charAt((int) offset));
        }

        @Override
        public Map<TopicPartition, OffsetAndMetadata> committed(
                final Set<TopicPartition> partitions, final Duration limit) {
            return Map.of();
        }

        @Override
        public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(
                final Map<TopicPartition, Long> times, final Duration limit) {
            final int first = records.replace('n', 'f').indexOf('f');
            return Map.of(PARTITION, new OffsetAndTimestamp(first, timeOf(first)));
        }

        @Override
        public ConsumerRecords<ByteBuffer, ByteBuffer> poll(final Duration limit) {
            final long offset = position(PARTITION);
            seek(PARTITION, offset + 1);
            final ConsumerRecord<ByteBuffer, ByteBuffer> record =
                    new ConsumerRecord<>(
                            "orders",
                            0,
                            offset,
                            timeOf(offset),
                            TimestampType.CREATE_TIME,
                            0,
                            0,
                            null,
                            null,
                            new RecordHeaders(),
                            Optional.empty());
            return new ConsumerRecords<>(Map.of(PARTITION, List.of(record)), Map.of());
        }
    }
}
