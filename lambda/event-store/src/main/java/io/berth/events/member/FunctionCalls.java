package io.berth.events.member;

import io.berth.aws.FunctionName;
import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.events.Target;
import io.berth.events.state.Event;
import io.berth.events.state.RunResult;
import io.berth.invoker.CallError;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.invoker.NodeAttemptLookup;
import io.berth.invoker.OnDemandClient;
import io.berth.invoker.OnceInvoker;
import io.berth.wire.CallAttributes;
import io.berth.wire.Qualifier;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Calls functions as a front end does. It has a session with the placement cluster only while there
 * are calls. Thread-safe.
 */
final class FunctionCalls implements AutoCloseable {
    /** Synchronous calls have priority 1. The times are the defaults of a front end. */
    private static final InvokeOptions OPTIONS =
            InvokeOptions.defaults()
                    .withPriority(2)
                    .withMayWait(false)
                    .withDeadline(Duration.ofDays(1))
                    .withBeginWithin(Duration.ofSeconds(25));

    private final OnDemandClient client;
    private final OnceInvoker once;
    private final BackgroundThread care = new BackgroundThread("berth-events-care", 0, this::care);

    FunctionCalls(final ClusterKeys keys, final Consumer<String> log) {
        client =
                new OnDemandClient(
                        () -> BerthClient.connect(Invoker.contextOf(keys.cluster(), true, log)));
        once = new OnceInvoker(client, new NodeAttemptLookup(keys.nodes()), System::nanoTime);
        care.start();
    }

    private void care() {
        while (!care.pause(1_000)) {
            client.closeIfIdle();
        }
    }

    /**
     * Makes one attempt of an event's Begin.
     *
     * @param sinceBeginMs for a later attempt, how long ago the first one may have been made.
     */
    CompletableFuture<RunResult> run(
            final Event event,
            final int begin,
            final int attempt,
            final byte[] payload,
            final long sinceBeginMs) {
        final String id = event.origin().id().toString();
        // The time tells apart two events that used one idempotency key, one after the other was
        // forgotten.
        final String identity = "event " + id + ' ' + event.origin().acceptedAtMs() + ' ' + begin;
        return call(
                id,
                () ->
                        once.invoke(
                                invocation(
                                        event.target(),
                                        id,
                                        event.origin().traceId(),
                                        event.origin().tenantId(),
                                        payload,
                                        identity,
                                        attempt),
                                sinceBeginMs));
    }

    /** Calls a function with a batch of records, which their broker still has. */
    CompletableFuture<RunResult> runBatch(
            final Target target, final byte[] payload, final String traceId) {
        final String id = Invocation.newId().toString();
        return call(id, () -> client.invoke(invocation(target, id, traceId, "", payload, null, 0)));
    }

    static Invocation invocation(
            final Target target,
            final String id,
            final String traceId,
            final String tenantId,
            final byte[] payload,
            final String identity,
            final int attempt) {
        final FunctionName function =
                new FunctionName(
                        target.tenant(),
                        target.region(),
                        target.function(),
                        target.qualifier().isEmpty() ? null : target.qualifier());
        final CallAttributes attributes =
                new CallAttributes(
                        id,
                        function.arn(),
                        traceId,
                        "",
                        false,
                        CallAttributes.Attempt.NONE,
                        tenantId);
        return new Invocation(
                function, payload, OPTIONS.withAttributes(attributes), identity, attempt);
    }

    private static CompletableFuture<RunResult> call(
            final String id, final Supplier<CompletableFuture<InvocationResult>> send) {
        return CompletableFuture.completedFuture(send)
                .thenCompose(Supplier::get)
                .handle(
                        (result, failure) ->
                                failure == null ? resultOf(result, id) : resultOf(failure));
    }

    static RunResult resultOf(final InvocationResult result, final String id) {
        if (result.end() == ClientEnd.UNKNOWN || result.reason() == EndReason.RESULT_LOST) {
            return RunResult.of(RunResult.Kind.UNKNOWN, result.message());
        }
        final String version = Qualifier.nameOf(result.version());
        if (result.isOk()) {
            return new RunResult(RunResult.Kind.SUCCESS, version, result.payload());
        }
        if (result.end() == ClientEnd.RAN || Invocation.why(result) == EndReason.START_FAILED) {
            return new RunResult(RunResult.Kind.ERROR, version, CallError.of(result, id).json());
        }
        return RunResult.of(
                switch (Invocation.why(result)) {
                    case UNKNOWN_FUNCTION,
                            UNKNOWN_TENANT,
                            INVALID_ARGUMENT,
                            TENANT_ID,
                            POOL_IS_SHARED ->
                            RunResult.Kind.NO_FUNCTION;
                    case FUNCTION_DISABLED -> RunResult.Kind.NO_CONCURRENCY;
                    case PAYLOAD_TOO_LARGE -> RunResult.Kind.TOO_LARGE;
                    default -> RunResult.Kind.NOT_RUN;
                },
                result.message());
    }

    private static RunResult resultOf(final Throwable failure) {
        final Throwable cause = Errors.causeOf(failure);
        final boolean isClear =
                cause instanceof final Failure known
                        && (known.kind() == Failure.Kind.BUSY
                                || known.kind() == Failure.Kind.UNAVAILABLE);
        return RunResult.of(
                isClear ? RunResult.Kind.NOT_RUN : RunResult.Kind.UNKNOWN,
                String.valueOf(cause.getMessage()));
    }

    @Override
    public void close() {
        care.close();
        client.close();
    }
}
