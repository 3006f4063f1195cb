package io.berth.invoker;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Runs a callback once when each call completes or fails; for a stream, when its run ends. */
public final class CountingInvoker implements Invoker {
    private final Invoker target;
    private final BiConsumer<Object, Throwable> onEnd;

    public CountingInvoker(final Invoker target, final Runnable onEnd) {
        this.target = target;
        this.onEnd = (result, failure) -> onEnd.run();
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        try {
            return target.invoke(call).whenComplete(onEnd);
        } catch (final RuntimeException ex) {
            onEnd.accept(null, ex);
            throw ex;
        }
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        final CompletableFuture<ResultStream> opened =
                CompletableFuture.completedFuture(call).thenCompose(target::stream);
        opened.thenCompose(ResultStream::result).whenComplete(onEnd);
        return opened;
    }
}
