package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.control.FunctionCapacity;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.RunResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Polls a topic with one record, whose connection breaks during every call. */
@Timeout(60)
class KafkaReconnectTest implements BatchTarget {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Broker BROKER =
            new Broker("k", Broker.Kind.KAFKA, "127.0.0.1:9", "", List.of("t"), Map.of());
    private static final Mapping MAPPING =
            new Mapping(
                    new UUID(0, 1),
                    Target.of("t", "f"),
                    new Mapping.Source(
                            Broker.Kind.KAFKA,
                            BROKER.address(),
                            "orders",
                            "group",
                            Mapping.Source.OLDEST),
                    new Mapping.Batching(1, 0, false, Mapping.UNLIMITED, 1, Mapping.UNLIMITED),
                    true,
                    "",
                    0);

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final Map<TopicPartition, OffsetAndMetadata> group = new HashMap<>();
    private final Poller poller =
            new KafkaPoller(MAPPING, BROKER, new Pollers.Shared(this, warning -> {})) {
                @Override
                Connection connect() {
                    isBroken = false;
                    return new Connection();
                }
            };

    private boolean isBroken;
    private RunResult.Kind result = RunResult.Kind.SUCCESS;
    private Runnable duringCall = () -> {};

    @AfterEach
    void stop() {
        poller.abandon();
    }

    @Test
    void shouldNotRepeatAHandledBatch() throws InterruptedException {
        expect("commit 0", "run", "commit 1");
    }

    @Test
    void shouldKeepCountingRetries() throws InterruptedException {
        result = RunResult.Kind.ERROR;
        expect("commit 0", "run", "run", "keep", "commit 1");
    }

    @Test
    void shouldRetryTheLastCommit() throws InterruptedException {
        duringCall = poller::finish;
        expect("commit 0", "run", "commit 1");
    }

    @Test
    void shouldStartAgainIfTheOffsetsWereDeletedWithTheirTopic() throws InterruptedException {
        duringCall = group::clear;
        expect("commit 0", "run", "commit 0", "run");
    }

    private void expect(final String... steps) throws InterruptedException {
        poller.startAfter(null);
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

    @Override
    public CompletableFuture<RunResult> run(
            final Target target, final byte[] payload, final String traceId) {
        seen.add("run");
        isBroken = true;
        duringCall.run();
        return CompletableFuture.completedFuture(RunResult.of(result, "{}"));
    }

    @Override
    public CompletableFuture<Outcome> keep(final Command.KeepFailed record) {
        seen.add("keep");
        return CompletableFuture.completedFuture(Outcome.OK);
    }

    private final class Connection extends MockConsumer<ByteBuffer, ByteBuffer> {
        Connection() {
            super("none");
            updatePartitions("orders", List.of(new PartitionInfo("orders", 0, null, null, null)));
            updateBeginningOffsets(Map.of(PARTITION, 0L));
            schedulePollTask(() -> addRecord(new ConsumerRecord<>("orders", 0, 0, null, null)));
        }

        @Override
        public ConsumerRecords<ByteBuffer, ByteBuffer> poll(final Duration limit) {
            failIfBroken();
            return super.poll(limit);
        }

        @Override
        public Map<TopicPartition, OffsetAndMetadata> committed(
                final Set<TopicPartition> partitions, final Duration limit) {
            return group;
        }

        @Override
        public void commitSync(
                final Map<TopicPartition, OffsetAndMetadata> offsets, final Duration limit) {
            failIfBroken();
            group.putAll(offsets);
            seen.add("commit " + offsets.get(PARTITION).offset());
        }

        private void failIfBroken() {
            if (isBroken) {
                throw new KafkaException("broken");
            }
        }
    }
}
