package io.berth.ops.pools;

import io.berth.catalog.TenantStorage;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets catalogs change one tenant's document without the cluster seeing it, so that one later
 * command makes all changes.
 */
final class StagedStorage implements TenantStorage {
    private final TenantStorage cluster;
    private final Map<String, byte[]> files = new LinkedHashMap<>();
    private String digest;

    StagedStorage(final TenantStorage cluster, final String digest) {
        this.cluster = cluster;
        this.digest = digest;
    }

    @Override
    public String digest(final String tenant) {
        return digest;
    }

    @Override
    public boolean replace(
            final String tenant, final String expected, final String next, final String note) {
        digest = next;
        return true;
    }

    @Override
    public byte[] get(final String tenant, final String file) throws IOException {
        return files.containsKey(file) ? files.get(file) : cluster.get(tenant, file);
    }

    @Override
    public String put(final String tenant, final byte[] document) {
        final String file = Sha256.of(document);
        files.put(file, document);
        return file;
    }

    @Override
    public void put(final String tenant, final String file, final Path zip) {
        throw new UnsupportedOperationException("a pool has no code");
    }

    /** Stores the new files on the nodes, where nothing refers to them yet. */
    void upload(final String tenant) throws IOException {
        for (final byte[] file : files.values()) {
            cluster.put(tenant, file);
        }
    }
}
