package io.berth.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.errors.Failure;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.functions.EventSettings;
import io.berth.templates.MappingSpec;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/** Plans an application's event source mappings. Their IDs derive from it, which marks them. */
final class MappingChanges {
    private final Plan plan;
    private final AppCluster cluster;

    MappingChanges(final Plan plan) {
        this.plan = plan;
        cluster = plan.cluster;
    }

    void plan() throws IOException {
        final List<UUID> dropped =
                plan.dropped(release -> release.mappings().stream().map(this::idOf));
        final List<Mapping> live =
                cluster == null || dropped.isEmpty() && plan.wanted.mappings().isEmpty()
                        ? List.of()
                        : cluster.events.sources().mappings(cluster.tenant).stream()
                                .map(MappingInfo::mapping)
                                .toList();
        for (final MappingSpec spec : plan.wanted.mappings()) {
            plan.attempt(
                    spec.position(),
                    resourceOf(spec.source(), spec.target()),
                    () -> plan(spec, live, dropped));
        }
        for (final Mapping old : live) {
            if (dropped.contains(old.id())) {
                plan.delete(
                        Plan.Phase.OLD_TRIGGERS,
                        resourceOf(old.source(), old.target()),
                        () -> delete(old));
            }
        }
    }

    private UUID idOf(final MappingSpec spec) {
        final Mapping.Source source = spec.source();
        return UUID.nameUUIDFromBytes(
                String.join(
                                "\n",
                                spec.target().tenant(),
                                plan.application,
                                spec.target().qualifiedName(),
                                source.address(),
                                source.topic(),
                                source.group(),
                                Long.toString(source.startMs()))
                        .getBytes(UTF_8));
    }

    private static Plan.Resource resourceOf(final Mapping.Source source, final Target target) {
        return new Plan.Resource(
                "mapping",
                (source.topic().isEmpty() ? source.address() : source.topic())
                        + " to "
                        + target.qualifiedName());
    }

    private void plan(final MappingSpec spec, final List<Mapping> live, final List<UUID> dropped) {
        final Plan.Resource resource = resourceOf(spec.source(), spec.target());
        final Mapping wanted =
                new Mapping(
                                idOf(spec),
                                spec.target(),
                                spec.source(),
                                spec.batching(),
                                spec.enabled(),
                                "",
                                System.currentTimeMillis())
                        .withFilters(spec.filters());
        checkFilters(wanted);
        final Mapping now =
                live.stream().filter(one -> one.id().equals(wanted.id())).findFirst().orElse(null);
        if (now != null) {
            plan.update(
                    Plan.Phase.TRIGGERS,
                    resource,
                    new Differences()
                            .value("region", now.target().region(), wanted.target().region())
                            .value(
                                    "function",
                                    now.target().qualifiedName(),
                                    wanted.target().qualifiedName())
                            .name("batching", now.batching(), wanted.batching())
                            .name(filterChange(wanted), now.filters(), wanted.filters())
                            .name(
                                    "recursive loops through the queue are now stopped",
                                    false,
                                    wanted.detectsLoops() && !now.detectsLoops())
                            .value("enabled", now.enabled(), wanted.enabled()),
                    () ->
                            require(
                                    cluster.events
                                            .sources()
                                            .updateMapping(wanted.withDocument(now.document()))));
            return;
        }
        final List<Mapping> inTheWay = live.stream().filter(wanted::conflictsWith).toList();
        for (final Mapping other : inTheWay) {
            if (!dropped.contains(other.id())) {
                throw plan.notOwn("", "berth mappings delete " + other.id());
            }
        }
        plan.create(
                Plan.Phase.TRIGGERS,
                resource,
                wanted.enabled() ? "" : "disabled",
                () -> {
                    // Two mappings cannot share a consumer group, which keeps its offsets
                    // meanwhile.
                    inTheWay.forEach(this::delete);
                    require(cluster.events.sources().createMapping(wanted));
                });
        if (cluster != null && spec.source().kind() == Broker.Kind.SQS) {
            cluster.events.checkQueue(cluster.tenant, spec.source().address());
        }
    }

    private static String filterChange(final Mapping wanted) {
        return wanted.filters().isEmpty()
                ? "filters removed, so the function gets every record"
                : "filters";
    }

    private void checkFilters(final Mapping wanted) {
        for (final MappingSpec other : plan.wanted.mappings()) {
            // Only one of the two could exist, and it would discard the records of the other.
            if (!other.filters().equals(wanted.filters()) && idOf(other).equals(wanted.id())) {
                throw new IllegalArgumentException(
                        "it is declared twice with different filters: declare it once, with all patterns");
            }
        }
    }

    private void delete(final Mapping mapping) {
        EventChanges.requireGone(
                cluster.events.sources().deleteMapping(cluster.tenant, mapping.id()));
    }

    private static void require(final Outcome outcome) {
        if (outcome == Outcome.CONFLICT) {
            throw new Failure(
                    "another mapping reads that source for this function or consumer group");
        }
        EventSettings.require(outcome, "its function does not exist");
    }
}
