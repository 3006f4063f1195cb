package io.berth.front.directory;

import io.berth.catalog.PoolCatalog;
import io.berth.catalog.TenantStorage;
import io.berth.errors.Failure;
import io.berth.front.http.LambdaError;
import io.berth.front.pool.ServedPool;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Keeps the pools of each tenant's newest document. Blocking and thread-safe. */
final class PoolDirectory {
    private static final Snapshot EMPTY = new Snapshot("", Map.of());

    private final TenantStorage storage;
    private final Map<String, Snapshot> byTenant = new ConcurrentHashMap<>();

    /** An older document must not follow a newer one, or it would revoke the newer keys. */
    private final Object[] locks = Stream.generate(Object::new).limit(64).toArray();

    /** The pools of one version of a tenant's document, by function. */
    record Snapshot(String digest, Map<String, ServedPool> pools) {}

    PoolDirectory(final TenantStorage storage) {
        this.storage = storage;
    }

    /** Rereads the documents of the pools that requests wait for. */
    void refresh() {
        byTenant.forEach(
                (tenant, snapshot) -> {
                    try {
                        if (snapshot.pools.values().stream().anyMatch(ServedPool::isAwaited)) {
                            read(tenant);
                        }
                    } catch (final LambdaError | Failure unavailable) {
                        // Without a leader, no request gets a slot, and the next round tries again.
                    }
                });
    }

    Snapshot read(final String tenant) {
        synchronized (locks[Math.floorMod(tenant.hashCode(), locks.length)]) {
            final String digest = storage.digest(tenant);
            final Snapshot before = byTenant.getOrDefault(tenant, EMPTY);
            if (before.digest.equals(digest)) {
                return before;
            }
            final Map<String, ServedPool> pools = new HashMap<>();
            try {
                new PoolCatalog(storage)
                        .listAt(tenant, digest)
                        .forEach(
                                (name, pool) -> {
                                    final ServedPool former = before.pools.get(name);
                                    pools.put(
                                            name,
                                            former != null && former.settings().equals(pool)
                                                    ? former
                                                    : new ServedPool(pool, former));
                                });
            } catch (final IOException ex) {
                throw LambdaError.service(
                        "The front end could not read the routes from the nodes.");
            }
            final Snapshot now = new Snapshot(digest, pools);
            byTenant.put(tenant, now);
            return now;
        }
    }
}
