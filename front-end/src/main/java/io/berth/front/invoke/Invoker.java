package io.berth.front.invoke;

import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import java.util.concurrent.CompletableFuture;

/** The one way by which a front end has functions run. */
@FunctionalInterface
public interface Invoker {
    /**
     * Must not block. Nobody cancels the future: a call goes on when its connection closes.
     *
     * @return may fail with a {@code LambdaError}, which is the answer then.
     */
    CompletableFuture<InvocationResult> invoke(Invocation invocation);

    /** Makes each invocation a call of its own. */
    static Invoker of(final BerthClient client) {
        return call ->
                client.invoke(
                        call.function().tenant() + '/' + call.function().inCell(),
                        call.payload(),
                        call.options());
    }
}
