package io.berth.deploy;

import io.berth.aws.Arn;
import io.berth.events.Broker;
import io.berth.events.EventStoreException;
import io.berth.events.Outcome;
import io.berth.events.QueueArn;
import io.berth.events.SourceClient;
import io.berth.functions.EventSettings;
import io.berth.templates.QueueBroker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds a tenant's SQS broker by region, and remembers it. Only a template with a queue asks, so
 * others need no event store.
 */
public final class QueueBrokers implements Function<String, QueueBroker> {
    private final AppCluster cluster;
    private final Map<String, QueueBroker> byRegion = new HashMap<>();

    public QueueBrokers(final AppCluster cluster) {
        this.cluster = cluster;
    }

    static String commandToAdd(final String tenant) {
        return "'berth brokers add NAME --sqs URL%s'"
                .formatted(tenant.equals("default") ? "" : " --tenant " + tenant);
    }

    @Override
    public QueueBroker apply(final String region) {
        return byRegion.computeIfAbsent(region, this::find);
    }

    private QueueBroker find(final String region) {
        final SourceClient sources = cluster.events.sources();
        final String command = commandToAdd(cluster.tenant);
        try {
            final List<Broker> all = sources.brokers(cluster.tenant);
            final Broker broker =
                    Broker.ofQueue(all, cluster.tenant, new QueueArn(region, Arn.ACCOUNT, ""))
                            .orElse(null);
            if (broker == null) {
                return QueueBroker.none(
                        all.stream().anyMatch(one -> one.kind() == Broker.Kind.SQS)
                                ? "none of the tenant's SQS brokers is in the region %s: deploy with the --region of one that 'berth brokers list' shows"
                                        .formatted(region)
                                : "the tenant has no SQS broker to create it on: an operator adds one with "
                                        + command);
            }
            return QueueBroker.at(broker.address());
        } catch (final EventStoreException ex) {
            return QueueBroker.none(
                    ex.outcome() == Outcome.NO_STORE
                            ? EventSettings.NO_STORE + ", and then an SQS broker with " + command
                            : "its broker cannot be found: " + ex.getMessage());
        }
    }
}
