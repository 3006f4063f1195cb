package io.berth.front.invoke;

import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import java.util.concurrent.CompletableFuture;

/**
 * The one way by which a front end has functions run. No method blocks. Nobody cancels a future: a
 * call goes on when its connection closes. One that fails with a {@code LambdaError} gives the
 * answer.
 */
public interface Invoker {
    /** For a result that comes whole. */
    CompletableFuture<InvocationResult> invoke(Invocation invocation);

    /** For a result that is read as it comes. */
    CompletableFuture<ResultStream> stream(Invocation invocation);

    /** Makes each invocation a call of its own. */
    static Invoker of(final BerthClient client) {
        return new Invoker() {
            @Override
            public CompletableFuture<InvocationResult> invoke(final Invocation call) {
                return client.invoke(call.target(), call.payload(), call.options());
            }

            @Override
            public CompletableFuture<ResultStream> stream(final Invocation call) {
                return CompletableFuture.completedFuture(
                        client.stream(call.target(), call.payload(), call.options()));
            }
        };
    }
}
