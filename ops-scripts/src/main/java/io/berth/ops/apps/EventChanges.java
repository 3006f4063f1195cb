package io.berth.ops.apps;

import io.berth.code.Manifest;
import io.berth.errors.Failure;
import io.berth.events.EventStoreException;
import io.berth.events.InvokeConfig;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.front.control.StoredNotes;
import io.berth.ops.events.EventReports;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans what an application has in the event store: settings for asynchronous calls, schedules and
 * mappings. An application without any of them needs no event store.
 */
final class EventChanges {
    private final Plan plan;
    private final AppCluster cluster;

    /** The dead-letter queue of a function. */
    private record DeadLetter(String function, String queue) {}

    EventChanges(final Plan plan) {
        this.plan = plan;
        cluster = plan.cluster;
    }

    void plan() throws IOException {
        try {
            planConfigs();
            planDeadLetters();
            new ScheduleChanges(plan).plan();
            new MappingChanges(plan).plan();
        } catch (final EventStoreException ex) {
            if (ex.outcome() == Outcome.NO_STORE) {
                throw new Failure(
                        "the application has schedules, mappings or event settings, but "
                                + EventReports.NO_STORE,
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
                            EventReports.require(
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

    /** The store does not show a function's queue, so each release that may have set one counts. */
    private void planDeadLetters() throws IOException {
        final List<DeadLetter> known =
                plan.known(
                        release ->
                                release.functions().stream()
                                        .map(
                                                spec ->
                                                        new DeadLetter(
                                                                spec.name(),
                                                                spec.deadLetterTarget())));
        for (final FunctionSpec spec : plan.wanted.functions()) {
            final String queue = spec.deadLetterTarget();
            final Set<String> possible =
                    known.stream()
                            .filter(one -> one.function.equals(spec.name()))
                            .map(DeadLetter::queue)
                            .collect(Collectors.toCollection(HashSet::new));
            final Manifest now = cluster == null ? null : cluster.function(spec.name()).manifest();
            possible.add(now == null ? "" : StoredNotes.deadLetterIn(now));
            final Plan.Resource resource = new Plan.Resource("dead-letter queue", spec.name());
            final Step step =
                    () ->
                            requireGone(
                                    cluster.events.setDeadLetter(
                                            cluster.tenant, spec.name(), queue));
            if (queue.isEmpty()) {
                if (!possible.equals(Set.of(""))) {
                    plan.delete(Plan.Phase.OLD_SETTINGS, resource, step);
                }
                continue;
            }
            if (cluster != null) {
                plan.attempt(
                        spec.position(),
                        resource,
                        () -> cluster.events.checkQueue(cluster.tenant, queue));
            }
            if (possible.equals(Set.of(""))) {
                plan.create(Plan.Phase.EVENT_SETTINGS, resource, queue, step);
            } else {
                plan.update(
                        Plan.Phase.EVENT_SETTINGS,
                        resource,
                        new Differences().name("queue", possible, Set.of(queue)),
                        step);
            }
        }
    }

    /** Throws unless a change was made, or its subject no longer exists. */
    static void requireGone(final Outcome outcome) {
        EventReports.require(outcome, null);
    }
}
