package io.berth.ops.routes;

import io.berth.catalog.TenantStorage;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Keeps tenants' documents in memory. */
final class MemoryStorage implements TenantStorage {
    private final Map<String, String> digests = new HashMap<>();
    private final Map<String, byte[]> files = new HashMap<>();
    final List<String> notes = new ArrayList<>();
    boolean isReachable = true;

    @Override
    public String digest(final String tenant) {
        return digests.getOrDefault(tenant, "");
    }

    @Override
    public boolean replace(
            final String tenant, final String expected, final String digest, final String note) {
        notes.add(note);
        return digests.merge(tenant, digest, (old, next) -> old.equals(expected) ? next : old)
                .equals(digest);
    }

    @Override
    public byte[] get(final String tenant, final String digest) throws IOException {
        if (!isReachable) {
            throw new IOException("no node responds");
        }
        return files.get(tenant + digest);
    }

    @Override
    public String put(final String tenant, final byte[] document) {
        final String digest = Sha256.of(document);
        files.put(tenant + digest, document);
        return digest;
    }

    @Override
    public void put(final String tenant, final String digest, final Path file) {
        throw new UnsupportedOperationException("sites have no archives");
    }
}
