package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.events.Broker;
import io.berth.events.BrokerQueue;
import io.berth.events.BrokerQueueState;
import io.berth.events.BrokerReply;
import io.berth.events.QueueArn;
import io.berth.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;

/**
 * Creates, changes and deletes one tenant's queues on a broker. Tags on a queue name the
 * application that created it, and no other queue is changed or deleted. Every request may be
 * repeated.
 */
public final class QueueKeeper {
    private static final String TENANT_TAG = "berth:tenant";
    private static final String APPLICATION_TAG = "berth:application";
    private static final String REDRIVE = "RedrivePolicy";
    private static final String TARGET = "deadLetterTargetArn";
    private static final String RECEIVES = "maxReceiveCount";

    private final SqsClient client;
    private final String tenant;

    private QueueKeeper(final SqsClient client, final String tenant) {
        this.client = client;
        this.tenant = tenant;
    }

    /** Makes requests to the broker, and blocks until they have ended. It never throws. */
    public static BrokerReply run(
            final Broker broker,
            final String tenant,
            final Function<QueueKeeper, Optional<BrokerQueueState>> work) {
        if (broker.hasSealedLogin()) {
            return new BrokerReply(List.of(), PollerSupervisor.sealedLogin(broker), false);
        }
        try (SqsClient client = SqsClients.of(broker)) {
            return new BrokerReply(
                    work.apply(new QueueKeeper(client, tenant)).stream().toList(), "", false);
        } catch (final IllegalArgumentException invalid) {
            return failed(broker, invalid.getMessage(), false);
        } catch (final RuntimeException failure) {
            return failed(broker, SqsClients.explain(failure), false);
        }
    }

    /** Returns the reply for a broker that has not responded yet. */
    public static BrokerReply late(final Broker broker) {
        return failed(broker, "It does not respond in time.", true);
    }

    private static BrokerReply failed(final Broker broker, final String why, final boolean isLate) {
        return new BrokerReply(List.of(), "Broker " + broker.name() + ": " + why, isLate);
    }

    public Optional<BrokerQueueState> find(final BrokerQueue queue) {
        return urlOf(queue.id()).map(url -> stateOf(queue.arn(), url));
    }

    /**
     * Creates the queue, or changes it if it is the application's. Returns its state after that.
     */
    public Optional<BrokerQueueState> put(final String application, final BrokerQueue queue) {
        final BrokerQueueState now = find(queue).orElse(null);
        if (now == null) {
            create(application, queue);
        } else if (now.application().equals(application)) {
            change(now, queue);
        }
        return find(queue);
    }

    /** Deletes the queue if it is the application's. Returns its state if it stays. */
    public Optional<BrokerQueueState> delete(final String application, final BrokerQueue queue) {
        final Optional<BrokerQueueState> now = find(queue);
        if (now.isPresent() && now.get().application().equals(application)) {
            client.deleteQueue(request -> request.queueUrl(now.get().url()));
            return Optional.empty();
        }
        return now;
    }

    private void create(final String application, final BrokerQueue queue) {
        final Map<String, String> attributes = managed(queue.attributes());
        if (queue.id().isFifo()) {
            attributes.put("FifoQueue", "true");
        }
        if (!queue.redrive().equals(BrokerQueue.Redrive.NONE)) {
            attributes.put(REDRIVE, policyOf(queue));
        }
        client.createQueue(
                request ->
                        request.queueName(queue.id().name())
                                .attributesWithStrings(attributes)
                                .tags(Map.of(TENANT_TAG, tenant, APPLICATION_TAG, application)));
    }

    private void change(final BrokerQueueState now, final BrokerQueue wanted) {
        final Map<String, String> changes = managed(wanted.attributes());
        changes.entrySet().removeAll(now.queue().attributes().entrySet());
        if (!wanted.redrive().equals(now.queue().redrive())) {
            changes.put(REDRIVE, policyOf(wanted));
        }
        changes.forEach(
                (key, value) -> {
                    try {
                        client.setQueueAttributes(
                                request ->
                                        request.queueUrl(now.url())
                                                .attributesWithStrings(Map.of(key, value)));
                    } catch (final RuntimeException failure) {
                        // Some brokers cannot change every attribute. The state shows the old
                        // value.
                        if (!SqsClients.isRefusal(failure)) {
                            throw failure;
                        }
                    }
                });
    }

    /** The broker's own ARN of the dead-letter queue may have another region and account. */
    private String policyOf(final BrokerQueue queue) {
        final BrokerQueue.Redrive redrive = queue.redrive();
        if (redrive.equals(BrokerQueue.Redrive.NONE)) {
            return "";
        }
        final String url =
                urlOf(new QueueArn(queue.id().region(), queue.id().account(), redrive.queue()))
                        .orElseThrow(
                                () ->
                                        new IllegalArgumentException(
                                                "It lacks the dead-letter queue %s. Create it, or add it to the template."
                                                        .formatted(redrive.queue())));
        final String arn = attributesOf(url).getOrDefault("QueueArn", "");
        return new String(
                Json.bytes(Map.of(TARGET, arn, RECEIVES, redrive.maxReceiveCount())), UTF_8);
    }

    private Optional<String> urlOf(final QueueArn queue) {
        try {
            return Optional.of(SqsClients.urlOf(client, queue));
        } catch (final QueueDoesNotExistException missing) {
            return Optional.empty();
        }
    }

    private Map<String, String> attributesOf(final String url) {
        return client.getQueueAttributes(
                        request -> request.queueUrl(url).attributeNames(QueueAttributeName.ALL))
                .attributesAsStrings();
    }

    private BrokerQueueState stateOf(final String arn, final String url) {
        final Map<String, String> attributes = attributesOf(url);
        return new BrokerQueueState(
                new BrokerQueue(
                        arn, managed(attributes), redriveOf(attributes.getOrDefault(REDRIVE, ""))),
                url,
                applicationOf(url));
    }

    private String applicationOf(final String url) {
        final Map<String, String> tags;
        try {
            tags = client.listQueueTags(request -> request.queueUrl(url)).tags();
        } catch (final RuntimeException failure) {
            if (SqsClients.isRefusal(failure)) {
                // The broker has no tags.
                return "";
            }
            throw failure;
        }
        return tags.getOrDefault(TENANT_TAG, tenant).equals(tenant)
                ? tags.getOrDefault(APPLICATION_TAG, "")
                : BrokerQueueState.OTHER_TENANT;
    }

    private static BrokerQueue.Redrive redriveOf(final String policy) {
        if (policy.isBlank()) {
            return BrokerQueue.Redrive.NONE;
        }
        final JsonNode json = Json.objectOf(policy.getBytes(UTF_8));
        final String arn = json.path(TARGET).asText();
        return new BrokerQueue.Redrive(
                arn.substring(arn.lastIndexOf(':') + 1), json.path(RECEIVES).asInt());
    }

    /** An access policy, for example, must not be set with the operator's login. */
    private static Map<String, String> managed(final Map<String, String> attributes) {
        final Map<String, String> managed = new HashMap<>(attributes);
        managed.keySet().removeIf(key -> !BrokerQueue.Attribute.includes(key));
        return managed;
    }
}
