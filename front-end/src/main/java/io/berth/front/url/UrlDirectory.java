package io.berth.front.url;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.cell.FunctionName;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Shares;
import io.berth.front.http.TenantPool;
import java.security.MessageDigest;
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
 * Caches the settings of function URLs for at most one second. Entries in frequent use are
 * refreshed early, so their calls do not wait. Thread-safe.
 *
 * <p>Anybody can request URLs that do not exist. Therefore misses are cached too, by function, and
 * lookups of functions not known to have a URL get separate threads and a {@link MissBudget}. Each
 * known tenant has a budget, and all other names share one.
 */
public final class UrlDirectory {
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long IN_USE_NS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_KEPT = 4_096;

    private final Function<FunctionName, Entry> cluster;
    private final LongSupplier clock;
    private final Function<String, Executor> forKnown;
    private final Function<String, Executor> forUnknown;
    private final Map<FunctionName, Result> found = new LinkedHashMap<>();
    private final Map<FunctionName, Result> missing = new LinkedHashMap<>();
    private final Map<FunctionName, CompletableFuture<Entry>> reading = new HashMap<>();
    private final Set<String> tenants = new HashSet<>();
    private final Map<String, MissBudget> budgets = new HashMap<>();
    private long inUseUntilNs;

    /** The ID and settings of a function's or alias's URL. */
    public record Entry(String id, UrlSettings settings) {}

    /** A cached lookup result; {@code entry} is null if the function has no URL. */
    private record Result(Entry entry, long askedNs) {}

    /** {@code cluster} is a blocking lookup that returns null if the function has no URL. */
    public UrlDirectory(final Function<FunctionName, Entry> cluster) {
        this(
                cluster,
                System::nanoTime,
                new TenantPool("berth-front-urls", 1)::of,
                new TenantPool("berth-front-new-urls", 1)::of);
    }

    UrlDirectory(
            final Function<FunctionName, Entry> cluster,
            final LongSupplier clock,
            final Function<String, Executor> forKnown,
            final Function<String, Executor> forUnknown) {
        this.cluster = cluster;
        this.clock = clock;
        this.forKnown = forKnown;
        this.forUnknown = forUnknown;
        inUseUntilNs = clock.getAsLong();
    }

    /** Registers existing tenants. Any other tenant is registered when one of its URLs is found. */
    public synchronized void addTenants(final Set<String> names) {
        tenants.addAll(names);
    }

    /** Returns whether a lookup has found a URL in the last five minutes. */
    public synchronized boolean isInUse() {
        return clock.getAsLong() - inUseUntilNs < 0;
    }

    /** Returns the URL's settings. The future completes with null if there is no such URL. */
    CompletableFuture<UrlSettings> find(final FunctionUrl url) {
        return find(url.function())
                .thenApply(entry -> entry != null && hasId(entry, url) ? entry.settings : null);
    }

    private static boolean hasId(final Entry entry, final FunctionUrl url) {
        return MessageDigest.isEqual(entry.id.getBytes(UTF_8), url.id().getBytes(UTF_8));
    }

    private synchronized CompletableFuture<Entry> find(final FunctionName function) {
        final Result known = found.get(function);
        final Result last = known == null ? missing.get(function) : known;
        final long ageNs = last == null ? VALID_NS : clock.getAsLong() - last.askedNs;
        if (ageNs >= (known == null ? VALID_NS : VALID_NS / 2) && !reading.containsKey(function)) {
            final CompletableFuture<Entry> answer = new CompletableFuture<>();
            if (known == null) {
                final String tenant =
                        tenants.contains(function.tenant()) ? function.tenant() : Shares.NO_TENANT;
                final MissBudget budget =
                        budgets.computeIfAbsent(tenant, first -> new MissBudget(clock.getAsLong()));
                check(budget);
                forUnknown.apply(tenant).execute(() -> read(function, answer, budget));
            } else {
                forKnown.apply(function.tenant()).execute(() -> read(function, answer, null));
            }
            reading.put(function, answer);
        }
        return ageNs < VALID_NS
                ? CompletableFuture.completedFuture(last.entry)
                : reading.get(function);
    }

    /**
     * Looks up and caches a URL. {@code budget} is null if the function is known to have had one.
     */
    private void read(
            final FunctionName function,
            final CompletableFuture<Entry> answer,
            final MissBudget budget) {
        final long askedNs = clock.getAsLong();
        try {
            check(budget);
            final Entry entry = ask(function, budget);
            keep(function, answer, new Result(entry, askedNs));
            answer.complete(entry);
        } catch (final RuntimeException ex) {
            keep(function, answer, null);
            answer.completeExceptionally(ex);
        }
    }

    private Entry ask(final FunctionName function, final MissBudget budget) {
        Entry entry = null;
        try {
            entry = cluster.apply(function);
            return entry;
        } finally {
            if (entry == null && budget != null) {
                spend(budget);
            }
        }
    }

    private synchronized void check(final MissBudget budget) {
        if (budget != null && budget.isSpent(clock.getAsLong())) {
            throw LambdaError.busy("too many requests name function URLs that do not exist");
        }
    }

    private synchronized void spend(final MissBudget budget) {
        budget.spend(clock.getAsLong());
    }

    /** Caches a lookup's result, unless {@code result} is null because the lookup failed. */
    private synchronized void keep(
            final FunctionName function,
            final CompletableFuture<Entry> answer,
            final Result result) {
        if (!reading.remove(function, answer) || result == null) {
            return;
        }
        found.remove(function);
        missing.remove(function);
        final Map<FunctionName, Result> kept = result.entry == null ? missing : found;
        if (kept.size() >= MAX_KEPT) {
            kept.remove(kept.keySet().iterator().next());
        }
        kept.put(function, result);
        if (result.entry != null) {
            tenants.add(function.tenant());
            inUseUntilNs = result.askedNs + IN_USE_NS;
        }
    }

    /** Invalidates the cached lookups of a function that this front end has changed. */
    public synchronized void forget(final FunctionName function) {
        final Predicate<FunctionName> isSame =
                other ->
                        other.tenant().equals(function.tenant())
                                && other.name().equals(function.name());
        final long expiredNs = clock.getAsLong() - VALID_NS;
        // Expire the entries but keep them, so that the next lookup needs no miss budget.
        found.replaceAll(
                (name, result) -> isSame.test(name) ? new Result(result.entry, expiredNs) : result);
        missing.keySet().removeIf(isSame);
        reading.keySet().removeIf(isSame);
    }
}
