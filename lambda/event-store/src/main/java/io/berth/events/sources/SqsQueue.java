package io.berth.events.sources;

import io.berth.events.QueueArn;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** The requests to one queue. None is retried here. Thread-safe. */
final class SqsQueue {
    /** The most messages in one request. */
    static final int PER_REQUEST = 10;

    private static final long REFRESH_MS = 10_000;

    /** The errors for a message that its function has itself deleted or given back. */
    private static final Set<String> NOT_HELD =
            Set.of("ReceiptHandleIsInvalid", "InvalidParameterValue");

    private final SqsClient client;
    private final String url;
    private volatile int visibilityS;
    private volatile long refreshAtMs;

    /** The messages for which a request has failed. {@code cause} is null if there are none. */
    record Failed(List<SqsMessage> messages, RuntimeException cause) {}

    SqsQueue(final SqsClient client, final QueueArn arn) {
        this.client = client;
        url = SqsClients.urlOf(client, arn);
        refresh();
    }

    /** Returns the queue's visibility timeout, which it reads again every ten seconds. */
    int visibilityS() {
        if (Poller.nowMs() >= refreshAtMs) {
            try {
                refresh();
            } catch (final RuntimeException failure) {
                // The previous value serves until the next attempt.
            }
        }
        return visibilityS;
    }

    private void refresh() {
        refreshAtMs = Poller.nowMs() + REFRESH_MS;
        final QueueAttributeName name = QueueAttributeName.VISIBILITY_TIMEOUT;
        final String seconds =
                client.getQueueAttributes(request -> request.queueUrl(url).attributeNames(name))
                        .attributes()
                        .getOrDefault(name, "30");
        // A shorter time could not be extended before it runs out.
        visibilityS = Math.max(2, Integer.parseInt(seconds));
    }

    List<Message> receive(final int most, final int waitS, final int hiddenS) {
        return client.receiveMessage(
                        request ->
                                request.queueUrl(url)
                                        .maxNumberOfMessages(Math.min(PER_REQUEST, most))
                                        .waitTimeSeconds(waitS)
                                        .visibilityTimeout(hiddenS)
                                        .messageSystemAttributeNames(MessageSystemAttributeName.ALL)
                                        .messageAttributeNames("All"))
                .messages();
    }

    Failed delete(final List<SqsMessage> messages) {
        final List<DeleteMessageBatchRequestEntry> entries =
                entries(
                        messages,
                        (id, receipt) ->
                                DeleteMessageBatchRequestEntry.builder()
                                        .id(id)
                                        .receiptHandle(receipt)
                                        .build());
        return send(
                messages,
                () ->
                        client
                                .deleteMessageBatch(
                                        request -> request.queueUrl(url).entries(entries))
                                .failed()
                                .stream()
                                .filter(entry -> !NOT_HELD.contains(String.valueOf(entry.code())))
                                .toList());
    }

    Failed hide(final List<SqsMessage> messages, final int seconds) {
        final List<ChangeMessageVisibilityBatchRequestEntry> entries =
                entries(
                        messages,
                        (id, receipt) ->
                                ChangeMessageVisibilityBatchRequestEntry.builder()
                                        .id(id)
                                        .receiptHandle(receipt)
                                        .visibilityTimeout(seconds)
                                        .build());
        return send(
                messages,
                () ->
                        client.changeMessageVisibilityBatch(
                                        request -> request.queueUrl(url).entries(entries))
                                .failed());
    }

    private static <T> List<T> entries(
            final List<SqsMessage> messages, final BiFunction<String, String, T> entry) {
        return IntStream.range(0, messages.size())
                .mapToObj(i -> entry.apply(Integer.toString(i), messages.get(i).receipt))
                .toList();
    }

    private static Failed send(
            final List<SqsMessage> messages, final Supplier<List<BatchResultErrorEntry>> request) {
        final List<BatchResultErrorEntry> refused;
        try {
            refused = request.get();
        } catch (final RuntimeException failure) {
            return new Failed(messages, failure);
        }
        if (refused.isEmpty()) {
            return new Failed(List.of(), null);
        }
        final Set<String> ids =
                refused.stream().map(BatchResultErrorEntry::id).collect(Collectors.toSet());
        final boolean isLasting =
                refused.stream().allMatch(entry -> Boolean.TRUE.equals(entry.senderFault()));
        return new Failed(
                IntStream.range(0, messages.size())
                        .filter(i -> ids.contains(Integer.toString(i)))
                        .mapToObj(messages::get)
                        .toList(),
                SqsException.builder()
                        .statusCode(isLasting ? 400 : 500)
                        .awsErrorDetails(
                                AwsErrorDetails.builder().errorCode(refused.get(0).code()).build())
                        .build());
    }
}
