package io.berth.client;

import java.util.concurrent.CompletableFuture;

/**
 * Calls functions. {@link BerthClient} implements it, and a unit test can replace that with a
 * lambda which returns {@link InvocationResult#returned}, {@link InvocationResult#notRun} and so
 * on.
 */
@FunctionalInterface
public interface FunctionCaller {
    /**
     * Calls {@code tenant/function}, or a function of the tenant {@code default} by its name alone.
     */
    CompletableFuture<InvocationResult> invoke(
            String function, byte[] payload, InvokeOptions options);

    /** Calls a function with the default options. */
    default CompletableFuture<InvocationResult> invoke(
            final String function, final byte[] payload) {
        return invoke(function, payload, InvokeOptions.defaults());
    }
}
