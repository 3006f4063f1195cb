package io.berth.front.url;

import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.concurrent.TenantPool;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.front.figures.ServerMeter;
import io.berth.front.http.CallEnding;
import io.berth.front.http.Chunks;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.invoke.CallNotes;
import io.berth.front.invoke.HttpInvocation;
import io.berth.front.invoke.Outcomes;
import io.berth.front.invoke.StreamedResult;
import io.berth.front.invoke.Streams;
import io.berth.front.pool.PoolRequest;
import io.berth.front.pool.ServedPool;
import io.berth.front.proxy.Proxy;
import io.berth.front.proxy.ProxyErrors;
import io.berth.front.trace.CallTrace;
import io.berth.front.trace.Tracer;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.wire.PassThrough;
import io.berth.wire.PayloadLimits;
import io.berth.wire.TraceHeader;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Calls functions with the events of HTTP requests, and turns their results into responses. */
public final class HttpCalls {
    /**
     * Larger results are parsed in a thread pool, so as not to stall the cluster client's thread.
     */
    private static final int LARGE_RESULT = 16 << 10;

    private final Invoker invoker;
    private final Streams streams;
    private final InvokeOptions options;
    private final CallNotes notes;
    private final Tracer tracer;

    /** Null if only workers send requests to servers. */
    private Proxy proxy;

    private ServerMeter meter;

    private final TenantPool forLarge = new TenantPool("berth-front-url-results", 2);

    public HttpCalls(
            final Invoker invoker,
            final Streams streams,
            final InvokeOptions options,
            final CallNotes notes,
            final Tracer tracer) {
        this.invoker = invoker;
        this.streams = streams;
        this.options = options;
        this.notes = notes;
        this.tracer = tracer;
    }

    /** Lets the front end send requests to servers itself. Call this before the first request. */
    public HttpCalls through(final Proxy direct, final ServerMeter itsMeter) {
        proxy = direct;
        meter = itsMeter;
        return this;
    }

    /**
     * Calls a function, and fails with a {@link LambdaError} if the cluster refuses the call.
     *
     * @param tenantId empty unless the function is in tenant isolation mode.
     * @param event writes the event, once the request has the function's trace headers.
     */
    public CompletableFuture<Response> answer(
            final Request request,
            final FunctionName function,
            final String key,
            final String tenantId,
            final Integration integration,
            final boolean isStreamed,
            final Supplier<byte[]> event) {
        final CallTrace trace = tracer.begin(request, function, CallTrace.Trigger.URL);
        if (request.headers().get(Request.TRACE_ID, "").isEmpty()) {
            request.headers().set(Request.TRACE_ID, TraceHeader.newRoot());
        }
        final Invocation call =
                withTenantId(withKey(callOf(request, function, event.get(), trace), key), tenantId);
        return isStreamed
                ? streams.open(call)
                        .thenCompose(result -> streamed(request, call, integration, result))
                : invoker.invoke(call)
                        .thenCompose(result -> buffered(request, call, integration, result));
    }

    private static Invocation withTenantId(final Invocation call, final String id) {
        return id.isEmpty()
                ? call
                : call.withOptions(
                        call.options()
                                .withAttributes(call.options().attributes().withTenantId(id)));
    }

    private static Invocation withKey(final Invocation call, final String key) {
        return key.isEmpty() ? call : call.withOptions(call.options().withKey(key));
    }

    /** Passes a request through to one of the function's servers. {@code pool} may be null. */
    public CompletableFuture<Response> pass(
            final Request request,
            final FunctionName function,
            final ServedPool pool,
            final String key,
            final EventContext context) {
        final EventLoop loop = request.exchange().loop();
        if (pool == null) {
            return send(request, function, null, key, context);
        }
        if (!loop.inEventLoop()) {
            return CompletableFuture.completedFuture(request)
                    .thenComposeAsync(any -> pass(request, function, pool, key, context), loop);
        }
        final String claim =
                context.authorizer() == null || pool.settings().keys().isEmpty()
                        ? null
                        : context.authorizer().claim(pool.settings().teamClaim());
        final PoolRequest pooled =
                new PoolRequest(
                        pool,
                        request,
                        function.tenant() + '/' + function.inCluster(),
                        claim,
                        meter.pools);
        return pooled.prepare(context.path(), !key.isEmpty())
                .thenCompose(
                        own ->
                                own == null
                                        ? send(request, function, pooled, key, context)
                                        : CompletableFuture.completedFuture(own));
    }

    private CompletableFuture<Response> send(
            final Request request,
            final FunctionName function,
            final PoolRequest pooled,
            final String key,
            final EventContext context) {
        final CallTrace trace = tracer.begin(request, function, CallTrace.Trigger.URL);
        final ServerCall call =
                new ServerCall(this, request, function, pooled, key, context, trace);
        if (proxy == null) {
            request.exchange().loop().execute(call::passToWorker);
        } else {
            proxy.pass(call);
        }
        return call.response;
    }

    /** Counts a request that the front end has sent to a server itself. */
    void count(final FunctionName function, final long tookNs, final String failure) {
        meter.count(function, tookNs, failure);
    }

    /** Adds a line to the log of a function whose server the front end has called itself. */
    void noteFailure(final Request request, final FunctionName function, final String why) {
        notes.add(HttpInvocation.of(request, function, new byte[0], options, null), null, why);
    }

    /** Has a worker send a request to a server. Only a long response is streamed. */
    CompletableFuture<Response> passToWorker(
            final Request request,
            final FunctionName function,
            final String key,
            final byte[] payload,
            final CallTrace trace) {
        final Invocation call =
                withKey(callOf(request, function, payload, trace, request.exchange()), key);
        return invoker.stream(call)
                .thenCompose(
                        stream ->
                                stream.contentType().equals(PassThrough.STREAMED)
                                        ? streams.adopt(call, stream)
                                                .thenCompose(
                                                        result -> passStream(request, call, result))
                                        : stream.result()
                                                .thenApply(
                                                        result ->
                                                                passWhole(
                                                                        request,
                                                                        call,
                                                                        result,
                                                                        stream.poll())));
    }

    private Response passWhole(
            final Request request,
            final Invocation call,
            final InvocationResult result,
            final byte[] bytes) {
        if (result.reason() == EndReason.CANCELLED && call.caller().hasLeft()) {
            return ProxyErrors.responseOf(ProxyErrors.CLIENT_CLOSED);
        }
        attribute(request, result);
        final LambdaError refusal = Outcomes.refusal(call.function(), result);
        // A lost call gets 502, because Lambda's 409 would pass for the server's own response.
        if (refusal != null && endOf(result) != CallEnding.LOST) {
            throw refusal;
        }
        if (!result.isOk()) {
            noteFailure(call, Integration.SERVER, result);
            if (result.attributes().errorType().equals(PassThrough.INVALID)) {
                return ProxyErrors.responseOf(ProxyErrors.BAD_REQUEST);
            }
            return result.reason() == EndReason.TIMED_OUT
                    ? ProxyErrors.responseOf(ProxyErrors.GATEWAY_TIMEOUT)
                    : Integration.SERVER.failed();
        }
        try {
            return PassedHttp.responseOf(bytes, null);
        } catch (final IllegalArgumentException invalid) {
            noteInvalid(call, Integration.SERVER, result, invalid.getMessage());
            return Integration.SERVER.failed();
        }
    }

    private CompletableFuture<Response> passStream(
            final Request request, final Invocation call, final StreamedResult stream) {
        final Invocation bare = withoutPayload(call);
        attribute(request, stream);
        final Chunks parts =
                new Whole(
                        stream,
                        result -> noteFailure(bare, Integration.SERVER, result),
                        stream::cancel);
        return UrlAnswer.streamed(
                Integration.SERVER,
                PassThrough.STREAMED,
                parts,
                why -> noteInvalid(bare, Integration.SERVER, stream.result().getNow(null), why));
    }

    /** Prepares a call that has a request's ID and trace header. */
    public Invocation callOf(
            final Request request,
            final FunctionName function,
            final byte[] event,
            final CallTrace trace) {
        return callOf(request, function, event, trace, request.passiveWatch());
    }

    private Invocation callOf(
            final Request request,
            final FunctionName function,
            final byte[] event,
            final CallTrace trace,
            final Invocation.CallerWatch caller) {
        if (event.length > PayloadLimits.WHOLE) {
            throw LambdaError.tooLarge(
                    "The request has more than " + PayloadLimits.WHOLE + " bytes as an event.");
        }
        request.countCopy(event.length);
        // Omit the SDK invocation ID, with which a stranger could fetch another call's result.
        return new Invocation(
                function,
                event,
                HttpInvocation.of(request, function, event, options, trace).options(),
                null,
                0,
                trace,
                caller);
    }

    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        return invoker.invoke(call);
    }

    /** Adds a line to the function's log. */
    public void note(final Invocation call, final InvocationResult result, final String text) {
        notes.add(call, result, text);
    }

    private static void attribute(final Request request, final StreamedResult stream) {
        if (stream.result().isDone()) {
            attribute(request, stream.result().join());
        } else {
            request.servedBy(
                    stream.version(),
                    0,
                    stream.result()
                            .handle(
                                    (result, failure) ->
                                            failure == null ? endOf(result) : CallEnding.LOST));
        }
    }

    /** Keeps the payload from being held for as long as a stream lasts. */
    private static Invocation withoutPayload(final Invocation call) {
        return new Invocation(call.function(), new byte[0], call.options(), null, 0);
    }

    private CompletableFuture<Response> streamed(
            final Request request,
            final Invocation call,
            final Integration integration,
            final StreamedResult stream) {
        final Invocation bare = withoutPayload(call);
        attribute(request, stream);
        return UrlAnswer.streamed(
                integration,
                stream.contentType(),
                new Whole(
                        stream, result -> noteFailure(bare, integration, result), stream::abandon),
                why -> noteInvalid(bare, integration, stream.result().getNow(null), why));
    }

    /** A call that the cluster has refused says nothing about the version that it was meant for. */
    private static void attribute(final Request request, final InvocationResult result) {
        if (result.end() != ClientEnd.NOT_RUN || Invocation.why(result) == EndReason.START_FAILED) {
            request.servedBy(result.version(), result.invocationId(), endOf(result).known());
        }
    }

    private static CallEnding endOf(final InvocationResult result) {
        if (result.end() == ClientEnd.UNKNOWN || result.reason() == EndReason.RESULT_LOST) {
            return CallEnding.LOST;
        }
        return result.isOk() ? CallEnding.RETURNED : CallEnding.FAILED;
    }

    private void noteInvalid(
            final Invocation call,
            final Integration integration,
            final InvocationResult result,
            final String why) {
        notes.add(
                call,
                result,
                integration.subject
                        + " returned "
                        + integration.failureStatus
                        + " for an invalid response: "
                        + why);
    }

    /** Not every failure is in the log yet: a result may be too large, or a runtime silent. */
    private void noteFailure(
            final Invocation call, final Integration integration, final InvocationResult result) {
        final String type = result.attributes().errorType();
        notes.add(
                call,
                result,
                "a call of "
                        + integration.subject
                        + " failed: "
                        + (type.isEmpty() ? result.message() : type));
    }

    private CompletableFuture<Response> buffered(
            final Request request,
            final Invocation call,
            final Integration integration,
            final InvocationResult result) {
        attribute(request, result);
        final LambdaError refusal = Outcomes.refusal(call.function(), result);
        if (refusal != null) {
            throw refusal;
        }
        if (!result.isOk()) {
            noteFailure(call, integration, result);
            return CompletableFuture.completedFuture(integration.failed());
        }
        final Supplier<Response> answer =
                () ->
                        UrlAnswer.whole(
                                integration,
                                result.attributes().contentType(),
                                result.payload(),
                                why -> noteInvalid(call, integration, result, why));
        if (result.payload().length <= LARGE_RESULT) {
            return CompletableFuture.completedFuture(answer.get());
        }
        try {
            return CompletableFuture.supplyAsync(answer, forLarge.of(call.function().tenant()));
        } catch (final Failure busy) {
            throw LambdaError.resultLost("too many results are waiting in this front end.");
        }
    }

    /** Runs a step, and turns a {@link LambdaError} into a response, to which CORS then applies. */
    public static CompletableFuture<Response> orRefusal(
            final Supplier<CompletableFuture<Response>> step,
            final Function<LambdaError, Response> format) {
        try {
            return step.get()
                    .exceptionally(
                            failure -> {
                                final Throwable cause = Errors.causeOf(failure);
                                final LambdaError refusal = LambdaError.of(cause);
                                if (refusal != null) {
                                    return format.apply(refusal);
                                }
                                throw new CompletionException(cause);
                            });
        } catch (final LambdaError | Failure | UserError refusal) {
            return CompletableFuture.completedFuture(format.apply(LambdaError.of(refusal)));
        }
    }

    /** Fails the stream at its end if the call failed, so a truncated body never looks complete. */
    private record Whole(
            StreamedResult stream, Consumer<InvocationResult> onFailure, Runnable onAbandon)
            implements Chunks {
        @Override
        public CompletableFuture<byte[]> next() {
            return stream.next()
                    .thenApply(
                            part -> {
                                if (part == null && !stream.result().join().isOk()) {
                                    onFailure.accept(stream.result().join());
                                    throw LambdaError.resultLost("the function failed.");
                                }
                                return part;
                            });
        }

        @Override
        public void abandon() {
            onAbandon.run();
        }
    }
}
