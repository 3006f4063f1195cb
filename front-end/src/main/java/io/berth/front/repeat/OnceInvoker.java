package io.berth.front.repeat;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.front.invoke.Invocation;
import io.berth.front.invoke.Invoker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.NanoClock;

/** Runs at most one attempt of each request. Calls without an SDK invocation id pass through. */
public final class OnceInvoker implements Invoker {
    final AttemptLookup lookout;
    final NanoClock clock;
    final Refusals refusals = new Refusals();

    /** The newest version of the worker list that this front end knows; -1 before any query. */
    final AtomicLong roster = new AtomicLong(-1);

    private final ResultForm<InvocationResult> whole;
    private final ResultForm<ResultStream> streamed;

    public OnceInvoker(final Invoker cell, final AttemptLookup lookout, final NanoClock clock) {
        this.lookout = lookout;
        this.clock = clock;
        whole = new ResultForm.Whole(cell);
        streamed = new ResultForm.Streamed(cell);
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        return once(call, whole);
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        // Under a booking, a streaming run would outlive this front end, its only reader.
        return once(call.withOptions(call.options().withMayBook(false)), streamed);
    }

    private <T> CompletableFuture<T> once(final Invocation call, final ResultForm<T> form) {
        final String id = call.sdkInvocationId();
        return id == null || id.isBlank()
                ? form.send(call)
                : new Attempt<>(this, call, form).start();
    }
}
