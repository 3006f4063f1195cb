package io.berth.front.invoke;

import io.berth.catalog.StoredFunction.Recursion;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.front.http.LambdaError;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.metrics.Samples;
import io.berth.wire.TraceHeader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Counts each call in its {@link TraceHeader}, and stops recursive loops. Only a call that is found
 * to be in a loop waits for the function's setting. Thread-safe.
 */
public final class RecursionGuard implements Invoker {
    private static final String LOOP =
            "the function has run " + TraceHeader.MAX_RUNS + " times in one chain of calls";
    private static final String REMEDY =
            "If the loop is intended, allow it with PutFunctionRecursionConfig or 'berth functions"
                    + " recursion NAME allow'.";

    private final Invoker target;
    private final RecursionPolicies policies;
    private final CallNotes notes;
    private final LongAdder stopped = new LongAdder();

    public RecursionGuard(
            final Invoker target, final RecursionPolicies policies, final CallNotes notes) {
        this.target = target;
        this.policies = policies;
        this.notes = notes;
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        return traceOf(call).isEmpty() ? target.invoke(call) : counted(call, target::invoke);
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return traceOf(call).isEmpty() ? target.stream(call) : counted(call, target::stream);
    }

    /**
     * Counts a call that takes another path, such as an event, and sends it unless it is stopped.
     */
    public <T> CompletableFuture<T> guard(
            final Invocation call, final Function<Invocation, CompletableFuture<T>> send) {
        return traceOf(call).isEmpty() ? send.apply(call) : counted(call, send);
    }

    /** Returns the caller's trace ID. If it is empty, the worker starts a trace. */
    private static String traceOf(final Invocation call) {
        return call.options().attributes().traceId();
    }

    private <T> CompletableFuture<T> counted(
            final Invocation call, final Function<Invocation, CompletableFuture<T>> send) {
        final TraceHeader trace = TraceHeader.parse(traceOf(call)).enter(call.function().name());
        if (!trace.isLoop()) {
            return send.apply(withTrace(call, trace.toString()));
        }
        // If the setting can't be read, the call runs, and the next one in the loop tries again.
        return policies.find(call.function())
                .handle((policy, failure) -> failure == null ? admit(call, policy, trace) : trace)
                .thenCompose(next -> send.apply(withTrace(call, next.toString())));
    }

    /** Throws unless the loop may continue, and returns the trace with which it does. */
    private TraceHeader admit(
            final Invocation call, final Recursion policy, final TraceHeader trace) {
        if (policy == Recursion.TERMINATE) {
            stopped.increment();
            notes.add(call, null, "stopped a recursive loop: " + LOOP + ". " + REMEDY);
            throw new LambdaError(
                    400,
                    "RecursiveInvocationException",
                    "A recursive loop was stopped at %s: %s. %s"
                            .formatted(call.function().arn(), LOOP, REMEDY));
        }
        // The other functions in the loop are held to their own settings.
        return trace.handOver();
    }

    private static Invocation withTrace(final Invocation call, final String traceId) {
        final InvokeOptions options = call.options();
        return call.withOptions(options.withAttributes(options.attributes().withTraceId(traceId)));
    }

    public void collect(final Samples samples) {
        samples.add(
                "berth_front_recursive_calls_stopped_total",
                "Calls rejected because they were part of a recursive loop",
                stopped.sum());
    }
}
