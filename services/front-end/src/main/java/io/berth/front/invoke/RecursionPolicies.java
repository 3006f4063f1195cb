package io.berth.front.invoke;

import io.berth.aws.FunctionName;
import io.berth.catalog.StoredFunction.Recursion;
import io.berth.concurrent.TenantPool;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Looks up whether functions may run in a loop, and caches that for a second. Thread-safe. */
public final class RecursionPolicies {

    private static final Executor IN_A_SECOND =
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    private final Function<FunctionName, Recursion> cluster;
    private final Map<FunctionName, CompletableFuture<Recursion>> cached =
            new ConcurrentHashMap<>();
    private final TenantPool lookups = new TenantPool("berth-front-recursion", 2);

    /** {@code cluster} is a blocking lookup. */
    public RecursionPolicies(final Function<FunctionName, Recursion> cluster) {
        this.cluster = cluster;
    }

    CompletableFuture<Recursion> find(final FunctionName function) {
        return cached.computeIfAbsent(function, this::lookUp);
    }

    private CompletableFuture<Recursion> lookUp(final FunctionName function) {
        final CompletableFuture<Recursion> policy =
                CompletableFuture.supplyAsync(
                        () -> cluster.apply(function), lookups.of(function.tenant()));
        policy.whenCompleteAsync((any, failure) -> cached.remove(function, policy), IN_A_SECOND);
        return policy;
    }

    /** Invalidates the lookups of a function whose setting this front end has changed. */
    public void forget(final FunctionName function) {
        cached.keySet()
                .removeIf(
                        other ->
                                other.tenant().equals(function.tenant())
                                        && other.name().equals(function.name()));
    }
}
