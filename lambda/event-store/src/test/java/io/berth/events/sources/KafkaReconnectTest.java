package io.berth.events.sources;

import io.berth.events.Broker;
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
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Polls a topic with one record, whose connection breaks during every call. */
@Timeout(60)
class KafkaReconnectTest extends PlayedTarget {

    private static final Broker BROKER =
            new Broker("k", Broker.Kind.KAFKA, "127.0.0.1:9", "", List.of("t"), Map.of());

    private final Map<TopicPartition, OffsetAndMetadata> group = new HashMap<>();

    private String topicId = "first";
    private boolean isBroken;
    private RunResult.Kind result = RunResult.Kind.SUCCESS;
    private Runnable duringCall = () -> {};

    @Test
    void shouldNotRepeatAHandledBatch() throws InterruptedException {
        pollAndExpect("commit 0", "run", "commit 1");
    }

    @Test
    void shouldKeepCountingRetries() throws InterruptedException {
        result = RunResult.Kind.ERROR;
        pollAndExpect("commit 0", "run", "run", "keep", "commit 1");
    }

    @Test
    void shouldRetryTheLastCommit() throws InterruptedException {
        duringCall = () -> poller.finish();
        pollAndExpect("commit 0", "run", "commit 1");
    }

    @Test
    void shouldStartAgainIfTheOffsetsWereDeletedWithTheirTopic() throws InterruptedException {
        duringCall = group::clear;
        pollAndExpect("commit 0", "run", "commit 0", "run");
    }

    @Test
    void shouldStartAgainIfTheTopicIsAnotherAlthoughItsOffsetsAreThere()
            throws InterruptedException {
        duringCall = () -> topicId = "second";
        pollAndExpect("commit 0", "run", "commit 0", "run", "commit 1");
    }

    @Test
    void shouldNotContinueAtTheOffsetsOfAnEarlierTopic() throws InterruptedException {
        group.put(PARTITION, new OffsetAndMetadata(1, "berth-topic-id=earlier"));
        pollAndExpect("commit 0", "run", "commit 1");
    }

    private void pollAndExpect(final String... steps) throws InterruptedException {
        poller =
                new KafkaPoller(
                        mappingOf(TOPIC, 1), BROKER, new Pollers.Shared(this, warning -> {})) {
                    @Override
                    Connection connect() {
                        isBroken = false;
                        return new Connection();
                    }

                    @Override
                    KafkaTopicId connectForId() {
                        return limit -> topicId;
                    }
                };
        poller.startAfter(null);
        expect(steps);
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
            fill(this, 1);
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
