package io.berth.catalog;

import io.berth.routes.Pool;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * The pools of a cluster's tenants, in a section of the {@link TenantDocuments tenant's document}.
 * Blocking and thread-safe.
 */
public final class PoolCatalog {
    private static final String SECTION = "pools";

    private final TenantDocuments documents;

    public PoolCatalog(final TenantStorage storage) {
        documents = new TenantDocuments(storage);
    }

    /** Returns the pools by function, of the tenant's document with this digest. */
    public Map<String, Pool> listAt(final String tenant, final String digest) throws IOException {
        final Map<String, Pool> pools = new HashMap<>();
        documents
                .readAt(tenant, digest, SECTION)
                .forEachEntry((name, json) -> pools.put(name, Pool.of(json)));
        return pools;
    }

    public Pool find(final String tenant, final String function) throws IOException {
        return Pool.of(documents.read(tenant, SECTION).path(function));
    }

    /** Gives a function these settings. {@link Pool#PLAIN} removes any. */
    public void put(final String tenant, final String function, final Pool pool)
            throws IOException {
        documents.change(
                tenant,
                SECTION,
                section -> {
                    if (Pool.of(section.path(function)).equals(pool)) {
                        return null;
                    }
                    if (pool.equals(Pool.PLAIN)) {
                        section.remove(function);
                    } else {
                        section.set(function, pool.toJson());
                    }
                    return "set-pool";
                });
    }
}
