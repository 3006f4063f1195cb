package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.aws.Arn;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.RunResult;
import io.berth.json.Json;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequest;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchResponse;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesResponse;
import software.amazon.awssdk.services.sqs.model.GetQueueUrlRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueUrlResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;

/**
 * Runs the pollers on brokers in memory, which hold the records 0, 1 and 2. The test plays the
 * function.
 */
@Timeout(60)
class PollerTest extends PlayedTarget {

    private static final RunResult THROTTLED = RunResult.of(RunResult.Kind.NOT_RUN, "throttled");

    private final Queue<RunResult> results = new ConcurrentLinkedQueue<>();
    private final Queue<Outcome> keepings = new ConcurrentLinkedQueue<>();
    private final Pollers.Shared shared = new Pollers.Shared(this, seen::add);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"q | [0, 2]", "q.fifo | [0]"})
    void shouldDeleteOnlyMessagesThatSucceedWithoutOvertaking(
            final String queue, final String deleted) throws InterruptedException {
        results.add(failing("\"1\""));
        pollQueue(queue);
        expect("run [0, 1, 2]", "delete " + deleted);
    }

    @Test
    void shouldHoldAThrottledBatchInsteadOfReceivingItAgain() throws InterruptedException {
        results.add(THROTTLED);
        pollQueue("q");
        expect("run [0, 1, 2]", "run [0, 1, 2]", "delete [0, 1, 2]");
    }

    @Test
    void shouldGiveBackMessagesThatHaveNotRunWhenItStops() throws InterruptedException {
        results.addAll(Collections.nCopies(100, THROTTLED));
        pollQueue("q");
        expect("run [0, 1, 2]");
        poller.finish();
        String next = seen.take();
        while (next.startsWith("run")) {
            next = seen.take();
        }
        assertEquals("hide 3 for 0 s", next);
    }

    @Test
    void shouldCommitUpToTheFirstFailureAndRunTheRestAgain() throws InterruptedException {
        results.add(failing("{\"partition\":\"orders-0\",\"offset\":1}"));
        pollTopic(1);
        expect("run [0, 1, 2]", "commit 1", "run [1, 2]", "commit 3");
    }

    @Test
    void shouldCommitFilteredRecordsButNotPastOneThatHasToRun() throws InterruptedException {
        results.add(THROTTLED);
        pollTopic(0, "{\"offset\":[1]}");
        expect("commit 1", "run [1]", "run [1]", "commit 3");
    }

    @Test
    void shouldCommitWithoutACallIfNoRecordMatches() throws InterruptedException {
        pollTopic(0, "{\"offset\":[7]}");
        expect("commit 3");
    }

    @Test
    void shouldNotCountAThrottleAsARetry() throws InterruptedException {
        results.add(THROTTLED);
        pollTopic(0);
        expect("run [0, 1, 2]", "run [0, 1, 2]", "commit 3");
    }

    @Test
    void shouldMovePastAFailedRecordOnlyOnceTheStoreHasIt() throws InterruptedException {
        results.addAll(
                Collections.nCopies(2, failing("{\"partition\":\"orders-0\",\"offset\":0}")));
        keepings.add(Outcome.STORE_FULL);
        pollTopic(0);
        expect(
                "run [0, 1, 2]",
                "keep [0]",
                "run [0, 1, 2]",
                "keep [0]",
                "commit 1",
                "run [1, 2]",
                "commit 3");
    }

    @Test
    void shouldSplitABatchAboveThePayloadLimitAndGiveUpOnlyARecordThatCannotFit()
            throws InterruptedException {
        results.addAll(Collections.nCopies(2, RunResult.of(RunResult.Kind.TOO_LARGE, "too large")));
        pollTopic(Mapping.UNLIMITED);
        expect(
                "run [0, 1, 2]",
                "run [0]",
                "keep [0]",
                "commit 1",
                "run [1]",
                "commit 2",
                "run [2]",
                "commit 3");
    }

    private static RunResult failing(final String item) {
        return RunResult.of(
                RunResult.Kind.SUCCESS,
                "{\"batchItemFailures\":[{\"itemIdentifier\":" + item + "}]}");
    }

    private void pollQueue(final String name) {
        poller =
                new SqsPoller(
                        mappingOf(
                                Mapping.Source.ofQueue(Arn.of("sqs", "r", name)),
                                Mapping.UNLIMITED),
                        null,
                        shared) {
                    @Override
                    SqsClient connect() {
                        return new MemoryQueue();
                    }
                };
        poller.startAfter(null);
    }

    private void pollTopic(final int retries, final String... filters) {
        final MockConsumer<ByteBuffer, ByteBuffer> topic =
                new MockConsumer<>("earliest") {
                    @Override
                    public void commitSync(
                            final Map<TopicPartition, OffsetAndMetadata> offsets,
                            final Duration limit) {
                        if (offsets.get(PARTITION).offset() > 0) {
                            seen.add("commit " + offsets.get(PARTITION).offset());
                        }
                    }
                };
        fill(topic, 3);
        poller =
                new KafkaPoller(
                        mappingOf(TOPIC, retries).withFilters(List.of(filters)), null, shared) {
                    @Override
                    MockConsumer<ByteBuffer, ByteBuffer> connect() {
                        return topic;
                    }

                    @Override
                    KafkaTopicId connectForId() {
                        return limit -> "id";
                    }
                };
        poller.startAfter(null);
    }

    @Override
    public CompletableFuture<RunResult> run(
            final Target target, final byte[] payload, final String traceId) {
        seen.add(
                "run "
                        + Json.objectOf(payload)
                                .findValuesAsText(
                                        poller instanceof SqsPoller ? "messageId" : "offset"));
        return CompletableFuture.completedFuture(
                Objects.requireNonNullElse(
                        results.poll(), RunResult.of(RunResult.Kind.SUCCESS, "{}")));
    }

    @Override
    public CompletableFuture<Outcome> keep(final Command.KeepFailed record) {
        seen.add("keep " + Json.objectOf(record.payload()).findValuesAsText("offset"));
        return CompletableFuture.completedFuture(
                Objects.requireNonNullElse(keepings.poll(), Outcome.OK));
    }

    private final class MemoryQueue implements SqsClient {
        private final AtomicInteger waiting = new AtomicInteger(3);

        @Override
        public GetQueueUrlResponse getQueueUrl(final GetQueueUrlRequest request) {
            return GetQueueUrlResponse.builder().build();
        }

        @Override
        public GetQueueAttributesResponse getQueueAttributes(
                final GetQueueAttributesRequest request) {
            return GetQueueAttributesResponse.builder().build();
        }

        @Override
        public ReceiveMessageResponse receiveMessage(final ReceiveMessageRequest request) {
            return ReceiveMessageResponse.builder()
                    .messages(
                            IntStream.range(0, waiting.getAndSet(0))
                                    .mapToObj(
                                            id ->
                                                    Message.builder()
                                                            .messageId("" + id)
                                                            .receiptHandle("" + id)
                                                            .attributesWithStrings(
                                                                    Map.of("MessageGroupId", "g"))
                                                            .build())
                                    .toList())
                    .build();
        }

        @Override
        public DeleteMessageBatchResponse deleteMessageBatch(
                final DeleteMessageBatchRequest request) {
            seen.add(
                    "delete "
                            + request.entries().stream()
                                    .map(entry -> entry.receiptHandle())
                                    .toList());
            return DeleteMessageBatchResponse.builder().build();
        }

        @Override
        public ChangeMessageVisibilityBatchResponse changeMessageVisibilityBatch(
                final ChangeMessageVisibilityBatchRequest request) {
            seen.add(
                    "hide %s for %s s"
                            .formatted(
                                    request.entries().size(),
                                    request.entries().get(0).visibilityTimeout()));
            return ChangeMessageVisibilityBatchResponse.builder().build();
        }

        @Override
        public String serviceName() {
            return SERVICE_NAME;
        }

        @Override
        public void close() {}
    }
}
