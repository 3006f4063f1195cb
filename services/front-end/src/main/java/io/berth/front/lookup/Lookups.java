package io.berth.front.lookup;

import io.berth.catalog.SiteCatalog;
import io.berth.concurrent.TenantPool;
import io.berth.concurrent.TenantShares;
import io.berth.front.http.LambdaError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Caches what the cluster says about a URL, a host or a function. A change applies within {@link
 * SiteCatalog#PROPAGATION}. Thread-safe.
 *
 * <p>Under an outage policy, an entry is valid until the leader reports a change or has been silent
 * for longer than the policy allows. Without one, entries expire, and those in frequent use are
 * read again early.
 *
 * <p>Anybody can request what does not exist. Therefore misses are cached too, and lookups of keys
 * not known to exist get separate threads and a {@link MissBudget}. Each known tenant has a budget,
 * and all other names share one.
 */
public final class Lookups<K, V> {
    private static final long VALID_NS = SiteCatalog.PROPAGATION.toNanos();
    private static final long IN_USE_NS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_KEPT = 4_096;

    /**
     * How long an entry outlives a change. The rest of the promised time is for the report of it.
     */
    private static final long GRACE_NS = VALID_NS * 3 / 4;

    /** The longest keep-alive time: an entry that is unused for longer has no warm function. */
    private static final long REFRESHED_NS = TimeUnit.DAYS.toNanos(1);

    private final String subject;
    private final Function<K, String> tenantOf;
    private final Function<K, V> cluster;
    private final LeaderWatch leader;
    private final LongSupplier clock;
    private final Function<String, Executor> forKnown;
    private final Function<String, Executor> forUnknown;
    private final Map<K, Result<V>> found = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<K, Result<V>> missing = new LinkedHashMap<>();
    private final Map<K, CompletableFuture<V>> reading = new HashMap<>();
    private final Set<String> tenants = new HashSet<>();
    private final Map<String, MissBudget> budgets = new HashMap<>();
    private long inUseUntilNs;

    /** A cached lookup result; {@code value} is null for a miss. */
    private static final class Result<V> {
        final V value;

        /** The generation before the lookup began, so the value is at least that new. */
        long generation;

        long validUntilNs;
        long usedNs;
        long nextRefreshNs;
        long backOffNs = VALID_NS / 4;

        Result(final V value, final long generation, final long askedNs) {
            this.value = value;
            this.generation = generation;
            validUntilNs = askedNs + VALID_NS;
            usedNs = askedNs;
            nextRefreshNs = askedNs;
        }

        /** Extends the validity and returns true if nothing has changed since the lookup. */
        boolean confirm(final long current, final long nowNs) {
            if (current == LeaderWatch.NO_GENERATION || current != generation) {
                return false;
            }
            validUntilNs = nowNs + GRACE_NS;
            return true;
        }
    }

    /**
     * @param subject what is looked up, in the plural, for messages.
     * @param cluster a blocking lookup that returns null for a miss.
     */
    public Lookups(
            final String subject,
            final Function<K, String> tenantOf,
            final Function<K, V> cluster,
            final LeaderWatch leader) {
        this(
                subject,
                tenantOf,
                cluster,
                leader,
                new TenantPool("berth-front-lookups", 1)::of,
                new TenantPool("berth-front-new-lookups", 1)::of);
    }

    /** Takes each tenant's executors for keys that are known to exist, and for other keys. */
    public Lookups(
            final String subject,
            final Function<K, String> tenantOf,
            final Function<K, V> cluster,
            final LeaderWatch leader,
            final Function<String, Executor> forKnown,
            final Function<String, Executor> forUnknown) {
        this.subject = subject;
        this.tenantOf = tenantOf;
        this.cluster = cluster;
        this.leader = leader;
        clock = leader.clock();
        this.forKnown = forKnown;
        this.forUnknown = forUnknown;
        inUseUntilNs = clock.getAsLong();
    }

    /** Registers existing tenants. Any other tenant is registered when a lookup finds something. */
    public synchronized void addTenants(final Set<String> names) {
        tenants.addAll(names);
    }

    /** Returns whether a lookup has found something in the last five minutes. */
    public synchronized boolean isInUse() {
        return clock.getAsLong() - inUseUntilNs < 0;
    }

    /** Returns the key's value. The future completes with null for a miss. */
    public synchronized CompletableFuture<V> find(final K key) {
        final Result<V> known = found.get(key);
        final Result<V> last = known == null ? missing.get(key) : known;
        final long nowNs = clock.getAsLong();
        if (known != null) {
            known.usedNs = nowNs;
            inUseUntilNs = nowNs + IN_USE_NS;
        }
        if (last != null && last.confirm(leader.generation(), nowNs)) {
            return CompletableFuture.completedFuture(last.value);
        }
        final long leftNs = last == null ? 0 : last.validUntilNs - nowNs;
        if (leftNs <= (known == null ? 0 : VALID_NS / 2) && !reading.containsKey(key)) {
            final CompletableFuture<V> answer = new CompletableFuture<>();
            final String named = tenantOf.apply(key);
            if (known == null) {
                final String tenant = tenants.contains(named) ? named : TenantShares.NO_TENANT;
                final MissBudget budget =
                        budgets.computeIfAbsent(tenant, first -> new MissBudget(clock.getAsLong()));
                check(budget);
                forUnknown.apply(tenant).execute(() -> read(key, answer, budget));
            } else {
                forKnown.apply(named).execute(() -> read(key, answer, null));
            }
            reading.put(key, answer);
        }
        return leftNs > 0 ? CompletableFuture.completedFuture(last.value) : reading.get(key);
    }

    /**
     * Reads the entries again that a change may have outdated, so that they are current when a call
     * or an outage comes. Call this several times a second. It blocks, and reads one entry at a
     * time so that requests do not queue behind it.
     */
    public void refresh() {
        for (final Map.Entry<K, Result<V>> entry : outdated()) {
            final CompletableFuture<V> answer = new CompletableFuture<>();
            if (beginRefresh(entry.getKey(), entry.getValue(), answer)) {
                read(entry.getKey(), answer, null);
            }
        }
    }

    private synchronized List<Map.Entry<K, Result<V>>> outdated() {
        final long nowNs = clock.getAsLong();
        final long generation = leader.generation();
        final List<Map.Entry<K, Result<V>>> due = new ArrayList<>();
        if (generation != LeaderWatch.NO_GENERATION) {
            found.forEach(
                    (key, result) -> {
                        if (!result.confirm(generation, nowNs)
                                && nowNs - result.usedNs < REFRESHED_NS
                                && nowNs - result.nextRefreshNs >= 0) {
                            due.add(Map.entry(key, result));
                        }
                    });
        }
        return due;
    }

    private synchronized boolean beginRefresh(
            final K key, final Result<V> old, final CompletableFuture<V> answer) {
        if (leader.isAway() || found.get(key) != old || reading.putIfAbsent(key, answer) != null) {
            return false;
        }
        // A success replaces the entry, so this delays only the retry after a failure.
        old.nextRefreshNs = clock.getAsLong() + old.backOffNs;
        old.backOffNs *= 2;
        return true;
    }

    /** Looks up and caches a key. {@code budget} is null if the key is known to have existed. */
    private void read(final K key, final CompletableFuture<V> answer, final MissBudget budget) {
        final long askedNs = clock.getAsLong();
        final long generation = leader.generation();
        try {
            check(budget);
            final V value = ask(key, budget);
            keep(key, answer, new Result<>(value, generation, askedNs));
            answer.complete(value);
        } catch (final RuntimeException ex) {
            keep(key, answer, null);
            answer.completeExceptionally(ex);
        }
    }

    private V ask(final K key, final MissBudget budget) {
        V value = null;
        try {
            value = cluster.apply(key);
            return value;
        } finally {
            if (value == null && budget != null && !leader.isAway()) {
                spend(budget);
            }
        }
    }

    private synchronized void check(final MissBudget budget) {
        if (budget != null && budget.isSpent(clock.getAsLong())) {
            throw LambdaError.busy("too many requests name " + subject + " that do not exist");
        }
    }

    private synchronized void spend(final MissBudget budget) {
        budget.spend(clock.getAsLong());
    }

    /** Caches a lookup's result, unless {@code result} is null because the lookup failed. */
    private synchronized void keep(
            final K key, final CompletableFuture<V> answer, final Result<V> result) {
        if (!reading.remove(key, answer) || result == null) {
            return;
        }
        final Result<V> old = found.remove(key);
        if (old != null) {
            result.usedNs = old.usedNs;
        }
        missing.remove(key);
        final Map<K, Result<V>> kept = result.value == null ? missing : found;
        if (kept.size() >= MAX_KEPT) {
            kept.remove(kept.keySet().iterator().next());
        }
        kept.put(key, result);
        if (result.value != null) {
            tenants.add(tenantOf.apply(key));
            inUseUntilNs = clock.getAsLong() + IN_USE_NS;
        }
    }

    /** Invalidates the cached lookups of something that this front end has changed. */
    public synchronized void forget(final Predicate<K> isAffected) {
        // Expire the entries but keep them, so that the next lookup needs no miss budget.
        found.forEach(
                (key, result) -> {
                    if (isAffected.test(key)) {
                        result.generation = LeaderWatch.NO_GENERATION;
                        result.validUntilNs = clock.getAsLong();
                    }
                });
        missing.keySet().removeIf(isAffected);
        reading.keySet().removeIf(isAffected);
    }
}
