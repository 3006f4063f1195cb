package io.berth.deploy;

import io.berth.events.EventStoreException;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.functions.LambdaCatalog;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds what the routes, schedules and mappings of a tenant call, now or after a plan. */
final class CalledFunctions {
    private CalledFunctions() {}

    /** Returns qualified names, or nothing if the event store does not respond. */
    static Optional<Set<String>> of(final Plan plan) throws IOException {
        final AppCluster cluster = plan.cluster;
        final Set<String> names = new HashSet<>();
        Stream.concat(
                        cluster.sites.list(cluster.tenant).values().stream(),
                        plan.wanted.sites().stream())
                .flatMap(site -> site.routes().stream())
                .forEach(route -> names.addAll(route.functions()));
        plan.wanted.schedules().forEach(one -> names.add(one.target().qualifiedName()));
        plan.wanted.mappings().forEach(one -> names.add(one.target().qualifiedName()));
        try {
            Page.all(
                            cursor ->
                                    LambdaCatalog.of(cluster.catalog)
                                            .events
                                            .quick
                                            .schedules(cluster.tenant, "", cursor, Page.MAX_ITEMS))
                    .forEach(one -> names.add(one.schedule().target().qualifiedName()));
            cluster.events
                    .sources()
                    .mappings(cluster.tenant)
                    .forEach(one -> names.add(one.mapping().target().qualifiedName()));
        } catch (final EventStoreException ex) {
            if (ex.outcome() != Outcome.NO_STORE) {
                return Optional.empty();
            }
        }
        return Optional.of(names);
    }
}
