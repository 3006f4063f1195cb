package io.berth.cluster;

import io.berth.placement.snapshot.SnapshotSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The most recent changes, by tenant. When full, it drops the oldest entry of the tenant with the
 * most entries. The content depends only on the Raft log. The service's thread writes, and any
 * thread may read.
 */
public final class AuditLog {

    /** The maximum number of entries, across all tenants. */
    public static final int CAPACITY = 10_000;

    private static final Comparator<Deque<Kept>> FIRST_TO_LOSE =
            Comparator.<Deque<Kept>>comparingInt(Deque::size)
                    .thenComparingLong(history -> -history.getFirst().entry().number());

    private final int capacity;
    private final Map<String, Deque<Kept>> byTenant = new TreeMap<>();
    private int size;
    private long newest;

    /**
     * An entry with its bookkeeping.
     *
     * @param fingerprint a hash of the message and its sender, which identifies retries.
     * @param followsGap whether older entries of the tenant were dropped.
     */
    record Kept(AuditEntry entry, long fingerprint, boolean followsGap) {}

    AuditLog(final int capacity) {
        this.capacity = capacity;
    }

    /**
     * Returns the newest matching entries.
     *
     * @param tenants selects tenants by name; the empty name stands for the whole cluster.
     * @param sinceMs the earliest time, inclusive.
     * @param untilMs the latest time, exclusive.
     * @param before only entries with a lower number match.
     */
    public AuditPage page(
            final Predicate<String> tenants,
            final long sinceMs,
            final long untilMs,
            final long before) {
        final List<Kept> kept = copy(tenants);
        final List<AuditEntry> found =
                kept.stream()
                        .map(Kept::entry)
                        .filter(entry -> entry.number() < before)
                        .filter(entry -> entry.timeMs() >= sinceMs && entry.timeMs() < untilMs)
                        .sorted(Comparator.comparingLong(AuditEntry::number).reversed())
                        .toList();
        return new AuditPage(
                found.subList(0, Math.min(found.size(), AuditPage.MAX_ENTRIES)),
                found.size() > AuditPage.MAX_ENTRIES,
                kept.stream().anyMatch(one -> one.followsGap() && one.entry().timeMs() >= sinceMs));
    }

    private synchronized List<Kept> copy(final Predicate<String> tenants) {
        final List<Kept> copy = new ArrayList<>();
        for (final Map.Entry<String, Deque<Kept>> history : byTenant.entrySet()) {
            if (tenants.test(history.getKey())) {
                copy.addAll(history.getValue());
            }
        }
        return copy;
    }

    synchronized long nextNumber() {
        return newest + 1;
    }

    /** Adds an entry, unless it is a retry of the tenant's latest change. */
    synchronized void add(final AuditEntry entry, final long fingerprint) {
        final Deque<Kept> history = byTenant.get(entry.tenant());
        if (history == null || history.getLast().fingerprint() != fingerprint) {
            keep(new Kept(entry, fingerprint, false));
        }
    }

    /** Appends an entry without checking for a retry. A tenant's entries must arrive in order. */
    synchronized void keep(final Kept kept) {
        byTenant.computeIfAbsent(kept.entry().tenant(), tenant -> new ArrayDeque<>(1)).add(kept);
        newest = Math.max(newest, kept.entry().number());
        if (++size > capacity) {
            dropOne();
        }
    }

    private void dropOne() {
        final Deque<Kept> history = byTenant.values().stream().max(FIRST_TO_LOSE).orElseThrow();
        final String tenant = history.removeFirst().entry().tenant();
        size--;
        if (history.isEmpty()) {
            byTenant.remove(tenant);
        } else {
            final Kept oldest = history.removeFirst();
            history.addFirst(new Kept(oldest.entry(), oldest.fingerprint(), true));
        }
    }

    SnapshotSource copy() {
        final List<Kept> all = copy(tenant -> true);
        return sink -> all.forEach(kept -> AuditRecords.write(kept, sink));
    }
}
