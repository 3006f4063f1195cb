package io.berth.front.trace;

import io.berth.aws.Arn;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.http.Authenticator;
import io.berth.front.http.Caller;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.invoke.ResultDraft;
import io.berth.front.invoke.Streams;
import io.berth.front.invoke.TracingInvoker;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.url.HttpCalls;
import io.berth.front.url.UrlDirectory;
import io.berth.front.url.UrlRoutes;
import io.berth.front.url.UrlSettings;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.schemas.protocol.PlacementKind;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The three routes that run functions, with a tracer, in front of a cluster that a test scripts.
 */
final class TracedRoutes implements Invoker, Authenticator, AutoCloseable {
    static final String INVOKE = "POST /2015-03-31/functions/f/invocations";
    static final String STREAM = "POST /2021-11-15/functions/f/response-streaming-invocations";
    static final String URL = "GET /url/shop/f/00000000000000000000000000000000/";

    final List<Invocation> calls = new CopyOnWriteArrayList<>();
    final Served served;
    volatile InvocationResult result = result(ClientEnd.RAN, EndReason.NONE, PlacementKind.WARM, 0);

    /** The traceparent header that the request had when its signature was checked. */
    volatile String signedTraceparent;

    TracedRoutes(final TraceSettings settings, final Consumer<CallTrace> finished)
            throws IOException {
        final Tracer tracer = new Tracer(settings, finished);
        final Invoker invoker = new TracingInvoker(this);
        final Streams streams = new Streams(invoker, 64 << 20);
        final Routes routes = new Routes();
        new InvokeRoutes(invoker, streams, InvokeOptions.defaults(), any -> true, tracer)
                .addTo(routes, this::accept);
        final UrlDirectory urls =
                new UrlDirectory(
                        function ->
                                new UrlDirectory.Entry(
                                        "0".repeat(32), new UrlSettings(false, false, null)),
                        LeaderWatch.OFF);
        new UrlRoutes(
                        urls,
                        new HttpCalls(
                                invoker,
                                streams,
                                InvokeOptions.defaults(),
                                (call, ended, text) -> {},
                                tracer))
                .addTo(routes);
        served = new Served(routes, this, Served.ROOMY);
    }

    static TraceSettings sampling(final double share, final boolean followsCallers) {
        return new TraceSettings(URI.create("http://127.0.0.1:1"), Map.of(), share, followsCallers);
    }

    static InvocationResult result(
            final ClientEnd end,
            final EndReason reason,
            final PlacementKind kind,
            final long waitNs) {
        final ResultDraft draft = new ResultDraft();
        draft.placementKind = kind;
        draft.workerId = 7;
        draft.invocationId = 1L << 56;
        draft.placementLatencyNs = kind == PlacementKind.NONE ? -1 : waitNs;
        draft.totalNs = waitNs;
        draft.message = "the message";
        return draft.build(end, reason, "1");
    }

    /** Returns the trace ID that the function got in the last call. */
    String lastTraceId() {
        return calls.get(calls.size() - 1).options().attributes().traceId();
    }

    private CompletableFuture<Response> accept(final Request request, final Invocation event) {
        calls.add(event);
        return CompletableFuture.completedFuture(Response.empty(202));
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        calls.add(call);
        final InvocationResult end = result;
        return CompletableFuture.supplyAsync(
                () -> end,
                CompletableFuture.delayedExecutor(
                        end.totalNs(), TimeUnit.NANOSECONDS, Runnable::run));
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return invoke(call).thenApply(end -> ResultStream.of(end.payload(), end));
    }

    @Override
    public String admit(final Request request) {
        return "shop";
    }

    @Override
    public Caller identify(final Request request) {
        signedTraceparent = request.header("traceparent");
        return new Caller("shop", Arn.DEFAULT_REGION, "KEY");
    }

    @Override
    public void close() {
        served.close();
    }
}
