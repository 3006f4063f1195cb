package io.berth.deploy;

import io.berth.aws.Arn;
import io.berth.errors.Failure;
import io.berth.events.Broker;
import io.berth.events.BrokerQueueState;
import io.berth.events.SourceClient;
import java.io.IOException;
import java.util.List;

/** Deletes the queues that applications have left behind. */
public final class KeptQueues {
    private KeptQueues() {}

    /**
     * Deletes a queue with its messages, if one of the tenant's applications created it and no
     * longer has it.
     *
     * @param region selects among several brokers with such a queue, or null.
     */
    public static void delete(final AppCluster cluster, final String name, final String region)
            throws IOException {
        final SourceClient sources = cluster.events.sources();
        final List<BrokerQueueState> found =
                sources.brokers(cluster.tenant).stream()
                        .filter(broker -> broker.kind() == Broker.Kind.SQS)
                        .filter(broker -> region == null || broker.region().equals(region))
                        .map(broker -> Arn.of("sqs", broker.region(), name))
                        .flatMap(arn -> sources.queue(cluster.tenant, arn).stream())
                        .toList();
        if (found.size() != 1) {
            throw new Failure(
                    found.isEmpty()
                            ? "no broker of tenant %s has a queue %s; see 'berth brokers list'"
                                    .formatted(cluster.tenant, name)
                            : "several brokers have a queue %s: give --region".formatted(name));
        }
        final String application = found.get(0).application();
        if (application.isEmpty() || application.equals(BrokerQueueState.OTHER_TENANT)) {
            throw new Failure(
                    "no application of tenant %s created queue %s: delete it with the broker's own tools"
                            .formatted(cluster.tenant, name));
        }
        if (cluster.apps.known(cluster.apps.read(application)).stream()
                .flatMap(release -> release.queues().stream())
                .anyMatch(spec -> spec.queue().id().name().equals(name))) {
            throw new Failure(
                    "application %s still has queue %s: remove it from the template, and deploy"
                            .formatted(application, name));
        }
        sources.deleteQueue(cluster.tenant, application, found.get(0).queue().arn());
    }
}
