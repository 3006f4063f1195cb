package io.berth.invoker;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.wire.PassThrough;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.NanoClock;

/** Runs at most one attempt of each request. Calls without an SDK invocation id pass through. */
public final class OnceInvoker implements Invoker {
    /** Longest gap between attempts: SDK read timeout (60 s), backoff (20 s) and a margin. */
    private static final long GAP_MS = 90_000;

    /** How far the clocks of two hosts may differ. */
    private static final long CLOCK_MARGIN_MS = 5_000;

    final AttemptLookup lookout;
    final BooleanSupplier isLeaderAway;
    final NanoClock clock;
    final Refusals refusals = new Refusals();

    /** The newest version of the worker list that this front end knows; -1 before any query. */
    final AtomicLong roster = new AtomicLong(-1);

    private final ResultForm<InvocationResult> whole;
    private final ResultForm<ResultStream> streamed;

    public OnceInvoker(final Invoker cell, final AttemptLookup lookout, final NanoClock clock) {
        this(cell, lookout, () -> false, clock);
    }

    /** While {@code isLeaderAway}, attempts neither make lookups nor wait for them to succeed. */
    public OnceInvoker(
            final Invoker cell,
            final AttemptLookup lookout,
            final BooleanSupplier isLeaderAway,
            final NanoClock clock) {
        this.isLeaderAway = isLeaderAway;
        this.lookout = lookout;
        this.clock = clock;
        whole = new ResultForm.Whole(cell);
        streamed = new ResultForm.Streamed(cell);
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        return once(call, whole);
    }

    /**
     * Like {@link #invoke(Invocation)}, for a caller that knows when it made its first attempt.
     *
     * @param sinceFirstMs how long ago that was, which may be far longer than an SDK waits.
     */
    public CompletableFuture<InvocationResult> invoke(
            final Invocation call, final long sinceFirstMs) {
        return new Attempt<>(this, call, whole, sinceFirstMs + CLOCK_MARGIN_MS).start();
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        // Under a booking, a streaming run would outlive this front end, its only reader.
        // An attached server's request outlives it in any case.
        final boolean isPassed = PassThrough.isRequest(call.payload());
        return once(
                isPassed ? call : call.withOptions(call.options().withMayBook(false)), streamed);
    }

    private <T> CompletableFuture<T> once(final Invocation call, final ResultForm<T> form) {
        final String id = call.sdkInvocationId();
        return id == null || id.isBlank()
                ? form.send(call)
                : new Attempt<>(this, call, form, (Math.max(1, call.attempt()) - 1) * GAP_MS)
                        .start();
    }
}
