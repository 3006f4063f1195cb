package io.berth.front.invoke;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Tells the traces of sampled calls when they go to the cluster, and how they end. */
public final class TracingInvoker implements Invoker {
    private final Invoker cluster;

    public TracingInvoker(final Invoker cluster) {
        this.cluster = cluster;
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        if (call.trace() == null) {
            return cluster.invoke(call);
        }
        final BiConsumer<InvocationResult, Throwable> onEnd = call.trace().onSend();
        return CompletableFuture.completedFuture(call)
                .thenCompose(cluster::invoke)
                .whenComplete(onEnd);
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        if (call.trace() == null) {
            return cluster.stream(call);
        }
        final BiConsumer<InvocationResult, Throwable> onEnd = call.trace().onSend();
        final CompletableFuture<ResultStream> opened =
                CompletableFuture.completedFuture(call).thenCompose(cluster::stream);
        opened.thenCompose(ResultStream::result).whenComplete(onEnd);
        return opened;
    }
}
