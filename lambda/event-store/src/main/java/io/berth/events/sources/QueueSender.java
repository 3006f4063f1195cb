package io.berth.events.sources;

import io.berth.concurrent.TenantPool;
import io.berth.events.Broker;
import io.berth.events.QueueArn;
import io.berth.events.dispatch.Dispatcher;
import io.berth.events.state.Event;
import io.berth.events.state.QueueMessage;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import io.berth.wire.TraceHeader;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.SendMessageRequest;

/** Sends the messages of destinations and dead-letter queues, at least once. Thread-safe. */
public final class QueueSender implements AutoCloseable {
    /** What the dispatcher takes as the limits of a queue. */
    public static final FunctionCapacity CAPACITY = new FunctionCapacity(true, 10, 0, 0, 1, 0, 0);

    private static final long CHECK_MS = 2_500;

    private final Map<Broker, SqsClient> clients = new ConcurrentHashMap<>();
    private final TenantPool threads =
            new TenantPool("berth-events-queues", 16, 2 * Dispatcher.MAX_OPEN);

    /** Sends an event's message. The future never fails. */
    public CompletableFuture<RunResult> send(
            final List<Broker> brokers, final Event event, final byte[] payload) {
        clients.keySet().retainAll(brokers);
        final String tenant = event.target().tenant();
        final QueueArn queue = QueueArn.of(event.target());
        final Optional<Broker> broker = Broker.ofQueue(brokers, tenant, queue);
        if (broker.isEmpty()) {
            return CompletableFuture.completedFuture(
                    RunResult.of(
                            RunResult.Kind.NOT_RUN,
                            PollerSupervisor.noBroker(tenant, "queue " + queue.name())));
        }
        if (broker.get().hasSealedLogin()) {
            return CompletableFuture.completedFuture(
                    RunResult.of(
                            RunResult.Kind.NOT_RUN, PollerSupervisor.sealedLogin(broker.get())));
        }
        return CompletableFuture.completedFuture(broker.get())
                .thenApplyAsync(
                        known -> send(known, queue, event.origin(), payload), threads.of(tenant))
                .exceptionally(
                        failure ->
                                RunResult.of(
                                        RunResult.Kind.NOT_RUN,
                                        String.valueOf(failure.getMessage())));
    }

    private RunResult send(
            final Broker broker,
            final QueueArn queue,
            final Event.Origin origin,
            final byte[] payload) {
        final UUID id = origin.id();
        try {
            final QueueMessage message = QueueMessage.read(payload);
            final Map<String, MessageAttributeValue> attributes = new HashMap<>();
            message.attributes()
                    .forEach(
                            (name, value) ->
                                    attributes.put(
                                            name,
                                            MessageAttributeValue.builder()
                                                    .dataType(
                                                            name.equals(QueueMessage.ERROR_CODE)
                                                                    ? "Number"
                                                                    : "String")
                                                    .stringValue(value)
                                                    .build()));
            final SqsClient client = clients.computeIfAbsent(broker, SqsClients::of);
            final SendMessageRequest.Builder request =
                    SendMessageRequest.builder()
                            .queueUrl(SqsClients.urlOf(client, queue))
                            .messageBody(message.body())
                            .messageAttributes(attributes);
            if (!origin.traceId().isEmpty()) {
                // A loop can lead through a destination's queue.
                request.messageSystemAttributesWithStrings(
                        Map.of(
                                "AWSTraceHeader",
                                MessageSystemAttributeValue.builder()
                                        .dataType("String")
                                        .stringValue(
                                                TraceHeader.lineageOf(origin.traceId()).toString())
                                        .build()));
            }
            client.sendMessage(
                    (queue.isFifo()
                                    ? request.messageGroupId(id.toString())
                                            .messageDeduplicationId(id.toString())
                                    : request)
                            .build());
            return RunResult.of(RunResult.Kind.SUCCESS, "");
        } catch (final IOException malformed) {
            return RunResult.of(RunResult.Kind.ERROR, "The event is not a message.");
        } catch (final RuntimeException failure) {
            // An outage costs no retry, so the message waits for up to its maximum age.
            return RunResult.of(
                    SqsClients.isRefusal(failure) ? RunResult.Kind.ERROR : RunResult.Kind.NOT_RUN,
                    "Broker " + broker.name() + ": " + SqsClients.explain(failure));
        }
    }

    /** Returns true only if the broker says soon that it has no such queue. */
    public boolean isMissing(final Broker broker, final QueueArn queue) {
        if (broker.hasSealedLogin()) {
            return false;
        }
        return CompletableFuture.completedFuture(broker)
                .thenApplyAsync(
                        known ->
                                SqsClients.urlOf(
                                        clients.computeIfAbsent(known, SqsClients::of), queue),
                        threads.of(""))
                .handle(
                        (url, failure) ->
                                failure != null
                                        && failure.getCause() instanceof QueueDoesNotExistException)
                .completeOnTimeout(false, CHECK_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void close() {
        clients.values().forEach(SqsClient::close);
    }
}
