package io.berth.front.gateway;

import io.berth.routes.Authorizer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Keeps the results of authorizers until they expire or their memory is needed. Thread-safe. */
final class VerdictCache {
    /** The limit on the results' JSON. Their trees take several times as much. */
    static final int MAX_BYTES = 4 << 20;

    private static final int BYTES_PER_ENTRY = 256;

    private final LongSupplier clock;
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** {@code identity} is a digest, because the values are secrets and may be long. */
    record Key(String tenant, String site, Authorizer.Lambda authorizer, String identity) {}

    private record Entry(Verdict verdict, long expiresNs) {
        int size() {
            return BYTES_PER_ENTRY + verdict.bytes();
        }
    }

    VerdictCache(final LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns the result, or null if there is none or it has expired. */
    synchronized Verdict get(final Key key) {
        final Entry entry = entries.get(key);
        return entry == null || clock.getAsLong() - entry.expiresNs >= 0 ? null : entry.verdict;
    }

    synchronized void put(final Key key, final Verdict verdict) {
        final Entry entry =
                new Entry(
                        verdict,
                        clock.getAsLong() + TimeUnit.SECONDS.toNanos(key.authorizer.cacheS()));
        final Entry former = entries.put(key, entry);
        bytes += entry.size() - (former == null ? 0 : former.size());
        for (final Iterator<Entry> oldest = entries.values().iterator();
                bytes > MAX_BYTES;
                oldest.remove()) {
            bytes -= oldest.next().size();
        }
    }
}
