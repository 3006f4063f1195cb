package io.berth.front.invoke;

import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import java.util.concurrent.CompletableFuture;

/**
 * The interface through which a front end runs all functions. No method blocks. Futures are never
 * cancelled, so a call continues when its connection closes. If a future fails with a {@code
 * LambdaError}, that error becomes the response.
 */
public interface Invoker {
    /** Invokes a function and buffers its whole result. */
    CompletableFuture<InvocationResult> invoke(Invocation invocation);

    /** Invokes a function and streams its result. */
    CompletableFuture<ResultStream> stream(Invocation invocation);

    /** Returns an invoker that sends every invocation through the client as a separate call. */
    static Invoker of(final BerthClient client) {
        return new Invoker() {
            @Override
            public CompletableFuture<InvocationResult> invoke(final Invocation call) {
                return client.invoke(call.target(), new CallPayload(call), call.options());
            }

            @Override
            public CompletableFuture<ResultStream> stream(final Invocation call) {
                return CompletableFuture.completedFuture(
                        client.stream(call.target(), new CallPayload(call), call.options()));
            }
        };
    }
}
