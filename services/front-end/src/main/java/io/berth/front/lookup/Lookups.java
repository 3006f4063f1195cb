package io.berth.front.url;

import io.berth.catalog.SiteCatalog;
import io.berth.concurrent.TenantPool;
import io.berth.concurrent.TenantShares;
import io.berth.front.http.LambdaError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Caches what the cluster says about a URL or a host for at most {@link SiteCatalog#PROPAGATION}.
 * Entries in frequent use are refreshed early, so their calls do not wait. Thread-safe.
 *
 * <p>Anybody can request what does not exist. Therefore misses are cached too, and lookups of keys
 * not known to exist get separate threads and a {@link MissBudget}. Each known tenant has a budget,
 * and all other names share one.
 */
public final class Lookups<K, V> {
    private static final long VALID_NS = SiteCatalog.PROPAGATION.toNanos();
    private static final long IN_USE_NS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_KEPT = 4_096;

    private final String subject;
    private final Function<K, String> tenantOf;
    private final Function<K, V> cluster;
    private final LongSupplier clock;
    private final Function<String, Executor> forKnown;
    private final Function<String, Executor> forUnknown;
    private final Map<K, Result<V>> found = new LinkedHashMap<>();
    private final Map<K, Result<V>> missing = new LinkedHashMap<>();
    private final Map<K, CompletableFuture<V>> reading = new HashMap<>();
    private final Set<String> tenants = new HashSet<>();
    private final Map<String, MissBudget> budgets = new HashMap<>();
    private long inUseUntilNs;

    /** A cached lookup result; {@code value} is null for a miss. */
    private record Result<V>(V value, long askedNs) {}

    /**
     * @param subject what is looked up, in the plural, for messages.
     * @param cluster a blocking lookup that returns null for a miss.
     */
    public Lookups(
            final String subject,
            final Function<K, String> tenantOf,
            final Function<K, V> cluster) {
        this(
                subject,
                tenantOf,
                cluster,
                System::nanoTime,
                new TenantPool("berth-front-lookups", 1)::of,
                new TenantPool("berth-front-new-lookups", 1)::of);
    }

    Lookups(
            final String subject,
            final Function<K, String> tenantOf,
            final Function<K, V> cluster,
            final LongSupplier clock,
            final Function<String, Executor> forKnown,
            final Function<String, Executor> forUnknown) {
        this.subject = subject;
        this.tenantOf = tenantOf;
        this.cluster = cluster;
        this.clock = clock;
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
        final long ageNs = last == null ? VALID_NS : clock.getAsLong() - last.askedNs;
        if (ageNs >= (known == null ? VALID_NS : VALID_NS / 2) && !reading.containsKey(key)) {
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
        return ageNs < VALID_NS ? CompletableFuture.completedFuture(last.value) : reading.get(key);
    }

    /** Looks up and caches a key. {@code budget} is null if the key is known to have existed. */
    private void read(final K key, final CompletableFuture<V> answer, final MissBudget budget) {
        final long askedNs = clock.getAsLong();
        try {
            check(budget);
            final V value = ask(key, budget);
            keep(key, answer, new Result<>(value, askedNs));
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
            if (value == null && budget != null) {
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
        found.remove(key);
        missing.remove(key);
        final Map<K, Result<V>> kept = result.value == null ? missing : found;
        if (kept.size() >= MAX_KEPT) {
            kept.remove(kept.keySet().iterator().next());
        }
        kept.put(key, result);
        if (result.value != null) {
            tenants.add(tenantOf.apply(key));
            inUseUntilNs = result.askedNs + IN_USE_NS;
        }
    }

    /** Invalidates the cached lookups of something that this front end has changed. */
    public synchronized void forget(final Predicate<K> isAffected) {
        final long expiredNs = clock.getAsLong() - VALID_NS;
        // Expire the entries but keep them, so that the next lookup needs no miss budget.
        found.replaceAll(
                (key, result) ->
                        isAffected.test(key) ? new Result<>(result.value, expiredNs) : result);
        missing.keySet().removeIf(isAffected);
        reading.keySet().removeIf(isAffected);
    }
}
