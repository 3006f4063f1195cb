package io.berth.front.host;

import io.berth.concurrent.TenantShares;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.lookup.Lookups;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Knows which tenants exist. All unknown names share one cached list, so requests for invented
 * names cannot flood the Raft log. Thread-safe.
 */
public final class Tenants {
    /** A cluster never deletes a tenant, so these names need no further lookup. */
    private final Set<String> known = ConcurrentHashMap.newKeySet();

    private final Lookups<String, Set<String>> list;

    /** {@code cluster} returns the tenants that the front end's key may see, and may block. */
    public Tenants(final Supplier<Set<String>> cluster, final LeaderWatch leader) {
        list =
                new Lookups<>(
                        "tenants",
                        key -> key,
                        key -> {
                            add(cluster.get());
                            return known;
                        },
                        leader);
    }

    /** Adds tenants that the cluster may not have yet, such as those of access keys. */
    public void add(final Set<String> names) {
        known.addAll(names);
    }

    boolean isKnown(final String name) {
        return name != null && known.contains(name);
    }

    /** Completes with whether no tenant has this name, which may be null. */
    CompletableFuture<Boolean> isMissing(final String name) {
        return name == null || isKnown(name)
                ? CompletableFuture.completedFuture(name == null)
                : list.find(TenantShares.NO_TENANT).thenApply(names -> !names.contains(name));
    }

    /** See {@link Lookups#refresh}. */
    public void refresh() {
        list.refresh();
    }
}
