package io.berth.front.invoke;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.http.LambdaError;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Distinguishes a function that is too large for every worker from a cluster that is merely full.
 * The balancer rejects both alike, but only a full cluster is worth a retry.
 */
public final class CapacityCheck implements Invoker {
    private final Invoker cluster;
    private final WorkerSizes sizes;

    public CapacityCheck(final Invoker cluster, final WorkerSizes sizes) {
        this.cluster = cluster;
        this.sizes = sizes;
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        return checked(call, cluster.invoke(call), Function.identity());
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return checked(call, cluster.stream(call), stream -> stream.result().getNow(null));
    }

    private <T> CompletableFuture<T> checked(
            final Invocation call,
            final CompletableFuture<T> sent,
            final Function<T, InvocationResult> endOf) {
        return sent.thenCompose(
                result -> {
                    final InvocationResult end = endOf.apply(result);
                    return lacksMemory(end)
                            ? check(call, end.limitCurrent()).thenApply(fits -> result)
                            : sent;
                });
    }

    /** For a lack of memory, limitCurrent is the memory needed and limitAllowed the most free. */
    private static boolean lacksMemory(final InvocationResult end) {
        return end != null
                && end.end() == ClientEnd.NOT_RUN
                && Invocation.why(end) == EndReason.NO_CAPACITY
                && end.limitCurrent() > end.limitAllowed();
    }

    private CompletableFuture<Void> check(final Invocation call, final long neededMb) {
        return sizes.largestMb(call.function().tenant(), neededMb)
                .thenAccept(
                        largestMb -> {
                            if (largestMb < neededMb) {
                                throw new LambdaError(
                                        502,
                                        "ResourceNotReadyException",
                                        explain(neededMb, largestMb));
                            }
                        });
    }

    private static String explain(final long neededMb, final int largestMb) {
        return largestMb == 0
                ? "No worker is connected to the cluster: start one."
                : "The function needs %s MB of memory, but the largest worker has %s MB: lower its memory size, or add a larger worker."
                        .formatted(neededMb, largestMb);
    }
}
