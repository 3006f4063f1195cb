package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Target;
import io.berth.requests.FunctionCapacity;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;

/** Plays the function and the store for a poller, and checks the order of its steps. */
abstract class PlayedTarget implements BatchTarget {
    static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    static final Mapping.Source TOPIC =
            new Mapping.Source(
                    Broker.Kind.KAFKA, "127.0.0.1:9", "orders", "group", Mapping.Source.OLDEST);

    final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

    @AutoClose("abandon")
    Poller poller;

    static Mapping mappingOf(final Mapping.Source source, final int retries) {
        return mappingOf(
                Target.of("t", "f"),
                source,
                new Mapping.Batching(3, 0, true, Mapping.UNLIMITED, retries, Mapping.UNLIMITED));
    }

    static Mapping mappingOf(
            final Target target, final Mapping.Source source, final Mapping.Batching batching) {
        return new Mapping(UUID.randomUUID(), target, source, batching, true, "", 0);
    }

    /** Gives the consumer one partition with this number of records. */
    static void fill(final MockConsumer<ByteBuffer, ByteBuffer> topic, final long records) {
        topic.updatePartitions(
                "orders",
                List.of(new PartitionInfo("orders", 0, new Node(1, "127.0.0.1", 9), null, null)));
        topic.updateBeginningOffsets(Map.of(PARTITION, 0L));
        topic.updateEndOffsets(Map.of(PARTITION, records));
        topic.schedulePollTask(
                () -> {
                    for (long offset = 0; offset < records; offset++) {
                        topic.addRecord(new ConsumerRecord<>("orders", 0, offset, null, null));
                    }
                });
    }

    void expect(final String... steps) throws InterruptedException {
        for (final String step : steps) {
            assertEquals(step, seen.take());
        }
    }

    @Override
    public FunctionCapacity capacity(final Target target) {
        return FunctionCapacity.MISSING;
    }

    @Override
    public CompletableFuture<Boolean> stopsLoops(final Target target) {
        return CompletableFuture.completedFuture(true);
    }
}
