package io.berth.deploy;

import io.berth.errors.Failure;
import io.berth.events.BrokerQueue;
import io.berth.events.BrokerQueue.Attribute;
import io.berth.events.BrokerQueueState;
import io.berth.events.SourceClient;
import io.berth.templates.QueueBroker;
import io.berth.templates.QueueSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plans an application's SQS queues. A queue holds data, so one that a release no longer has is
 * kept unless the user asks for its deletion.
 */
public final class QueueChanges {
    private final Plan plan;
    private final AppCluster cluster;
    private final Set<String> notes = new LinkedHashSet<>();
    private final List<BrokerQueue> kept = new ArrayList<>();

    /** The first failure in each region, so that a silent broker is awaited only once. */
    private final Map<String, String> outages = new HashMap<>();

    /** The refusals for queues that were made by hand, and differ from the template. */
    private final List<String> mismatches = new ArrayList<>();

    private boolean insists;

    QueueChanges(final Plan plan) {
        this.plan = plan;
        cluster = plan.cluster;
    }

    void plan() {
        final List<QueueSpec> known = plan.known(release -> release.queues().stream());
        for (final QueueSpec spec : plan.wanted.queues()) {
            plan(
                    spec,
                    known.stream()
                            .map(QueueSpec::queue)
                            .filter(one -> one.arn().equals(spec.queue().arn()))
                            .toList());
        }
        // A queue whose region has changed may still be the same one, on the tenant's only broker.
        final Set<String> names = new LinkedHashSet<>();
        plan.wanted.queues().forEach(spec -> names.add(spec.queue().id().name()));
        for (final QueueSpec old : known) {
            if (names.add(old.queue().id().name()) && mayBeOwn(old.queue())) {
                kept.add(old.queue());
            }
        }
    }

    /** Returns what the user should know about the queues, apart from their changes. */
    public List<String> notes() {
        return Stream.concat(
                        notes.stream(),
                        kept.stream()
                                .map(
                                        queue ->
                                                "%s is kept with its messages. To delete it, run 'berth apps delete-queue %s%s'."
                                                        .formatted(
                                                                resourceOf(queue),
                                                                cluster.tenant.equals("default")
                                                                        ? ""
                                                                        : "--tenant "
                                                                                + cluster.tenant
                                                                                + ' ',
                                                                queue.id().name())))
                .toList();
    }

    /** Returns the names of the application's queues that the release lacks, and that stay. */
    public List<String> kept() {
        return kept.stream().map(queue -> queue.id().name()).toList();
    }

    /**
     * Makes the deployment fail if a queue does not get the settings that are new in the release.
     */
    public void insist() {
        insists = true;
        plan.addObstacles(mismatches);
    }

    private boolean isNew(final QueueSpec spec) {
        return plan.current.queues().stream().map(QueueSpec::queue).noneMatch(spec.queue()::equals);
    }

    /** Adds the deletion of the queues that would be kept to the end of the plan. */
    public void deleteKept() {
        // A queue is deleted before its dead-letter queue.
        while (!kept.isEmpty()) {
            final BrokerQueue queue = kept.remove(kept.size() - 1);
            plan.delete(
                    Plan.Phase.OLD_BROKER_QUEUES,
                    resourceOf(queue),
                    () -> sources().deleteQueue(cluster.tenant, plan.application, queue.arn()));
        }
    }

    private static Plan.Resource resourceOf(final BrokerQueue queue) {
        return new Plan.Resource("queue", queue.id().name());
    }

    private SourceClient sources() {
        return cluster.events.sources();
    }

    /** Returns nothing if the queue does not exist, or if its region now has an outage. */
    private Optional<BrokerQueueState> find(final BrokerQueue queue) {
        final List<BrokerQueueState> found = new ArrayList<>();
        if (outageOf(queue) == null) {
            Step.failureOf(() -> sources().queue(cluster.tenant, queue.arn()).ifPresent(found::add))
                    .ifPresent(reason -> outages.put(queue.id().region(), reason));
        }
        return found.stream().findFirst();
    }

    private String outageOf(final BrokerQueue queue) {
        return outages.get(queue.id().region());
    }

    private boolean mayBeOwn(final BrokerQueue queue) {
        return find(queue).filter(this::isOwn).isPresent() || outageOf(queue) != null;
    }

    private boolean isOwn(final BrokerQueueState state) {
        return state.application().equals(plan.application);
    }

    private void plan(final QueueSpec spec, final List<BrokerQueue> earlier) {
        final Plan.Resource resource = resourceOf(spec.queue());
        final BrokerQueueState now = cluster == null ? null : find(spec.queue()).orElse(null);
        final String outage = outageOf(spec.queue());
        if (outage != null && List.of(spec.queue()).containsAll(earlier) && !earlier.isEmpty()) {
            // An outage of the broker must not hold up a correction of the code.
            cluster.warn("the queues are not checked. " + outage);
        } else if (outage != null) {
            refuse(spec, outage);
        } else if (now == null) {
            plan.create(
                    Plan.Phase.BROKER_QUEUES,
                    resource,
                    summaryOf(spec.queue()),
                    () -> put(spec, spec.queue()));
            noteEndpoint(spec);
        } else if (isOwn(now)) {
            final BrokerQueue wanted = withResets(spec.queue(), earlier);
            plan.update(
                    Plan.Phase.BROKER_QUEUES,
                    resource,
                    differences(now.queue(), wanted, earlier),
                    () -> put(spec, wanted));
        } else if (now.application().isEmpty()) {
            plan.update(Plan.Phase.BROKER_QUEUES, resource, new Differences(), null);
            final List<String> found = differences(now.queue(), spec.queue(), List.of()).list();
            if (!found.isEmpty() && isNew(spec)) {
                mismatches.add(
                        "%s: %s was not created by Berth, and differs from the template: change its %s, or give --force to use it as it is"
                                .formatted(spec.position(), resource, String.join("; ", found)));
            }
            notes.add(
                    "%s was not created by Berth, so it is used as it is.%s"
                            .formatted(
                                    resource,
                                    found.isEmpty()
                                            ? ""
                                            : " To match the template, change its "
                                                    + String.join("; ", found)
                                                    + '.'));
        } else {
            refuse(spec, takenBy(now));
        }
    }

    private static String takenBy(final BrokerQueueState now) {
        return "it belongs to %s: give it another QueueName, or share it by giving its values with --parameter"
                .formatted(
                        now.application().equals(BrokerQueueState.OTHER_TENANT)
                                ? "another tenant of the broker"
                                : "application " + now.application());
    }

    private void refuse(final QueueSpec spec, final String reason) {
        final Plan.Resource resource = resourceOf(spec.queue());
        if (spec.isRequired()) {
            plan.addObstacles(
                    List.of(
                            (spec.position() == null ? "" : spec.position() + ": ")
                                    + resource
                                    + ": "
                                    + reason));
        } else if (spec.position() == null) {
            cluster.warn(resource + " is left out: " + reason);
        } else {
            plan.leaveOut(spec.position(), resource, reason);
        }
    }

    private void noteEndpoint(final QueueSpec spec) {
        final String address = spec.url().replaceFirst("(/[^/]*){2}$", "");
        final boolean isAssumed = address.equals(QueueBroker.ASSUMED.address());
        if (isAssumed) {
            notes.add(
                    "The tenant needs an SQS broker, which an operator adds with "
                            + QueueBrokers.commandToAdd("default")
                            + '.');
        }
        notes.add(
                "Functions can send to a queue if berth.worker.service.endpoints has sqs=%s on their workers."
                        .formatted(isAssumed ? "URL" : address));
    }

    private static String summaryOf(final BrokerQueue queue) {
        final List<String> parts = new ArrayList<>();
        for (final Attribute attribute : Attribute.values()) {
            final String value = queue.attributes().getOrDefault(attribute.key, attribute.usual);
            if (!value.equals(attribute.usual)) {
                parts.add(attribute.key + ' ' + value);
            }
        }
        if (!queue.redrive().equals(BrokerQueue.Redrive.NONE)) {
            parts.add("dead-letter queue " + queue.redrive());
        }
        return String.join(", ", parts);
    }

    /** An attribute that was removed from the template returns to its default. */
    private static BrokerQueue withResets(
            final BrokerQueue queue, final List<BrokerQueue> earlier) {
        final Map<String, String> attributes = new HashMap<>(queue.attributes());
        for (final Attribute attribute : Attribute.values()) {
            if (earlier.stream().anyMatch(one -> one.attributes().containsKey(attribute.key))) {
                attributes.putIfAbsent(attribute.key, attribute.usual);
            }
        }
        return new BrokerQueue(queue.arn(), attributes, queue.redrive());
    }

    /** An attribute that the broker does not report is compared with the earlier releases. */
    private static Differences differences(
            final BrokerQueue now, final BrokerQueue wanted, final List<BrokerQueue> earlier) {
        final Differences found = new Differences();
        for (final Attribute attribute : Attribute.values()) {
            final String key = attribute.key;
            final String value = wanted.attributes().get(key);
            if (value != null) {
                final String assumed =
                        earlier.stream()
                                .map(one -> one.attributes().getOrDefault(key, attribute.usual))
                                .filter(old -> !old.equals(value))
                                .findFirst()
                                .orElse(value);
                found.value(key, now.attributes().getOrDefault(key, assumed), value);
            }
        }
        return found.value("dead-letter queue", now.redrive(), wanted.redrive());
    }

    private void put(final QueueSpec spec, final BrokerQueue wanted) {
        final Optional<String> failure =
                Step.failureOf(
                        () ->
                                check(
                                        spec,
                                        wanted,
                                        sources()
                                                .putQueue(
                                                        cluster.tenant, plan.application, wanted)));
        if (failure.isPresent() && spec.isRequired()) {
            throw new Failure(failure.get());
        }
        failure.ifPresent(reason -> cluster.warn(resourceOf(wanted) + " is left out: " + reason));
    }

    /** In a rollback, a change that the broker cannot make only warns. */
    private void check(final QueueSpec spec, final BrokerQueue wanted, final BrokerQueueState now) {
        if (!isOwn(now) && !now.application().isEmpty()) {
            throw new Failure(takenBy(now));
        }
        final Plan.Resource resource = resourceOf(wanted);
        for (final String difference : differences(now.queue(), wanted, List.of()).list()) {
            if (insists && isNew(spec)) {
                throw new Failure(
                        "the broker refuses to change its %s: give the queue another QueueName, or give --force to use it as it is"
                                .formatted(difference));
            }
            cluster.warn("%s: the broker refuses to change its %s".formatted(resource, difference));
        }
        spec.queue().attributes().keySet().stream()
                .filter(key -> !now.queue().attributes().containsKey(key))
                .forEach(
                        key ->
                                cluster.warn(
                                        "%s: the broker does not report its %s, and may ignore it"
                                                .formatted(resource, key)));
        final String path = '/' + wanted.id().account() + '/' + wanted.id().name();
        if (!now.url().endsWith(path)) {
            cluster.warn(
                    "%s: functions get the URL %s, but the broker calls it %s; if it refuses theirs, give the queue's values with --parameter"
                            .formatted(resource, spec.url(), now.url()));
        }
    }
}
