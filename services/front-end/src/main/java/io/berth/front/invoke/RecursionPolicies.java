package io.berth.front.invoke;

import io.berth.aws.FunctionName;
import io.berth.catalog.StoredFunction.Recursion;
import io.berth.front.http.LambdaError;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.lookup.Lookups;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Looks up whether functions may run in a loop, through {@link Lookups}. Thread-safe. */
public final class RecursionPolicies {

    private final Lookups<FunctionName, Recursion> lookups;

    /** {@code cluster} is a blocking lookup. */
    public RecursionPolicies(
            final Function<FunctionName, Recursion> cluster, final LeaderWatch leader) {
        lookups = new Lookups<>("functions", FunctionName::tenant, cluster, leader);
    }

    CompletableFuture<Recursion> find(final FunctionName function) {
        // With a shared miss budget, one tenant could turn off the check for the others.
        lookups.addTenants(Set.of(function.tenant()));
        try {
            return lookups.find(function);
        } catch (final LambdaError busy) {
            return CompletableFuture.failedFuture(busy);
        }
    }

    /** Invalidates the lookups of a function whose setting this front end has changed. */
    public void forget(final FunctionName function) {
        lookups.forget(
                other ->
                        other.tenant().equals(function.tenant())
                                && other.name().equals(function.name()));
    }

    /** See {@link Lookups#refresh}. */
    public void refresh() {
        lookups.refresh();
    }
}
