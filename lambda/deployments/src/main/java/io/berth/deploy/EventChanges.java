package io.berth.deploy;

import io.berth.aws.FunctionName;
import io.berth.errors.Failure;
import io.berth.events.EventStoreException;
import io.berth.events.InvokeConfig;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.functions.EventSettings;
import io.berth.functions.LambdaCatalog;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plans what an application has in the event store: settings for asynchronous calls, schedules and
 * mappings. An application without any of them needs no event store.
 */
final class EventChanges {
    private final Plan plan;
    private final AppCluster cluster;

    EventChanges(final Plan plan) {
        this.plan = plan;
        cluster = plan.cluster;
    }

    void plan() throws IOException {
        try {
            planConfigs();
            for (final FunctionSpec spec : plan.wanted.functions()) {
                planDeadLetterQueue(spec);
            }
            new ScheduleChanges(plan).plan();
            new MappingChanges(plan).plan();
        } catch (final EventStoreException ex) {
            if (ex.outcome() == Outcome.NO_STORE) {
                throw new Failure(
                        "the application has schedules, mappings or event settings, but "
                                + EventSettings.NO_STORE,
                        ex);
            }
            throw ex;
        }
    }

    private static Stream<InvokeConfig> configsIn(final Release release) {
        return release.functions().stream().flatMap(function -> function.invokeConfigs().stream());
    }

    private static Plan.Resource resourceOf(final String function) {
        return new Plan.Resource("event settings", function);
    }

    private Optional<InvokeConfig> find(final Target target) {
        return cluster == null
                ? Optional.empty()
                : cluster.events.configs(cluster.tenant, target.function()).stream()
                        .filter(one -> one.target().qualifier().equals(target.qualifier()))
                        .findFirst();
    }

    private void planConfigs() {
        for (final InvokeConfig config : configsIn(plan.wanted).toList()) {
            final Plan.Resource resource = resourceOf(config.target().qualifiedName());
            final InvokeConfig now = find(config.target()).orElse(null);
            final Step step =
                    () ->
                            EventSettings.require(
                                    cluster.events.putConfig(
                                            new InvokeConfig(
                                                    config.target(),
                                                    config.retries(),
                                                    config.onSuccess(),
                                                    config.onFailure(),
                                                    System.currentTimeMillis())),
                                    "a destination does not exist");
            if (now == null) {
                plan.create(Plan.Phase.EVENT_SETTINGS, resource, "", step);
            } else {
                plan.update(
                        Plan.Phase.EVENT_SETTINGS,
                        resource,
                        new Differences()
                                .value("region", now.target().region(), config.target().region())
                                .value(
                                        "retries",
                                        now.retries().retriesOrDefault(),
                                        config.retries().retriesOrDefault())
                                .value(
                                        "maximum age in seconds",
                                        now.retries().ageOrDefaultMs() / 1_000,
                                        config.retries().ageOrDefaultMs() / 1_000)
                                .value(
                                        "destination on success",
                                        now.onSuccess(),
                                        config.onSuccess())
                                .value(
                                        "destination on failure",
                                        now.onFailure(),
                                        config.onFailure()),
                        step);
            }
        }
        for (final String name :
                plan.dropped(
                        release ->
                                configsIn(release)
                                        .map(config -> config.target().qualifiedName()))) {
            find(Target.of(cluster.tenant, name))
                    .filter(config -> isKept(config.target().function()))
                    .ifPresent(
                            config ->
                                    plan.delete(
                                            Plan.Phase.OLD_SETTINGS,
                                            resourceOf(name),
                                            () ->
                                                    requireGone(
                                                            cluster.events.deleteConfig(
                                                                    config.target()))));
        }
    }

    /** The settings of any other function are deleted with it. */
    private boolean isKept(final String function) {
        return plan.wanted.functions().stream().anyMatch(spec -> spec.name().equals(function));
    }

    /** Throws unless a change was made, or its subject no longer exists. */
    static void requireGone(final Outcome outcome) {
        EventSettings.require(outcome, null);
    }

    /**
     * The queue changes with its function. This step fails unless the store has it too, also after
     * an interrupted release.
     */
    private void planDeadLetterQueue(final FunctionSpec spec) throws IOException {
        final String queue = spec.deadLetterTarget();
        final Plan.Resource resource = new Plan.Resource("dead-letter queue", spec.name());
        final Set<String> possible = new HashSet<>();
        plan.known(
                        release ->
                                release.functions().stream()
                                        .filter(one -> one.name().equals(spec.name())))
                .forEach(one -> possible.add(one.deadLetterTarget()));
        possible.add(
                cluster == null
                        ? ""
                        : LambdaCatalog.of(cluster.catalog)
                                .deadLetterQueue(cluster.nameOf(spec.name())));
        if (cluster != null) {
            plan.attempt(
                    spec.position(),
                    resource,
                    () ->
                            LambdaCatalog.of(cluster.catalog)
                                    .events
                                    .checkDeadLetterQueue(cluster.tenant, queue));
        }
        final Step step = () -> confirm(cluster.nameOf(spec.name()), queue);
        if (possible.equals(Set.of(""))) {
            if (!queue.isEmpty()) {
                plan.create(Plan.Phase.EVENT_SETTINGS, resource, queue, step);
            }
        } else if (queue.isEmpty()) {
            plan.delete(Plan.Phase.OLD_QUEUES, resource, step);
        } else {
            final Differences found = new Differences().name("queue", possible, Set.of(queue));
            plan.update(Plan.Phase.EVENT_SETTINGS, resource, found, step);
        }
    }

    private void confirm(final FunctionName name, final String queue) {
        final Optional<String> failure =
                LambdaCatalog.of(cluster.catalog).events.confirmDeadLetterQueue(name, queue);
        if (failure.isPresent()) {
            throw new Failure(failure.get());
        }
    }
}
