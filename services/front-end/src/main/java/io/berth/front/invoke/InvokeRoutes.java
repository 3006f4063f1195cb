package io.berth.front.invoke;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.client.CallId;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.front.http.Chunks;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.trace.CallTrace;
import io.berth.front.trace.Tracer;
import io.berth.invoker.CallError;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.json.Json;
import io.berth.wire.CallAttributes;
import io.berth.wire.PayloadLimits;
import io.berth.wire.Qualifier;
import io.netty.util.AsciiString;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** The routes for Lambda's Invoke and InvokeWithResponseStream operations. */
public final class InvokeRoutes {
    private static final AsciiString EXECUTED_VERSION =
            AsciiString.cached("X-Amz-Executed-Version");

    private final Invoker invoker;
    private final Streams streams;
    private final InvokeOptions options;
    private final Predicate<FunctionName> exists;
    private final Tracer tracer;

    /** Takes the calls of the invocation type Event. It must not block. */
    @FunctionalInterface
    public interface EventHandler {
        CompletableFuture<Response> accept(Request request, Invocation call);
    }

    /** {@code exists} asks the cluster whether a function exists, for DryRun; it may block. */
    public InvokeRoutes(
            final Invoker invoker,
            final Streams streams,
            final InvokeOptions options,
            final Predicate<FunctionName> exists,
            final Tracer tracer) {
        this.invoker = invoker;
        this.streams = streams;
        this.options = options;
        this.exists = exists;
        this.tracer = tracer;
    }

    /** Adds the routes for synchronous calls alone. */
    public void addTo(final Routes routes) {
        addTo(routes, InvokeRoutes::refuseEvent);
    }

    public void addTo(final Routes routes, final EventHandler events) {
        add(routes, "/2015-03-31/functions/{name}/invocations", this::invoke, events);
        add(
                routes,
                "/2021-11-15/functions/{name}/response-streaming-invocations",
                this::stream,
                InvokeRoutes::refuseEvent);
    }

    private void add(
            final Routes routes,
            final String path,
            final Function<Invocation, CompletableFuture<Response>> run,
            final EventHandler events) {
        final Routes.Handler handler =
                request -> {
                    final Invocation call = read(request);
                    return switch (InvokeInput.type(request)) {
                        case "Event" -> events.accept(request, call);
                        case "DryRun" ->
                                CompletableFuture.supplyAsync(
                                        () -> dryRun(call.function()),
                                        routes.blocking(request.tenant()));
                        default -> run.apply(call);
                    };
                };
        routes.add("POST", path, handler).maxBody(PayloadLimits.WHOLE).runsFunction().forPage();
    }

    private static CompletableFuture<Response> refuseEvent(
            final Request request, final Invocation call) {
        throw LambdaError.invalidParameter(
                "The invocation type of this operation must be RequestResponse or DryRun.");
    }

    private Invocation read(final Request request) {
        final FunctionName function = NameParser.of(request);

        final CallAttributes asked =
                CallAttributes.NONE
                        .withClientContext(InvokeInput.clientContext(request))
                        .withLogTail(InvokeInput.wantsLogTail(request))
                        .withTenantId(InvokeInput.tenantId(request));
        final byte[] payload = InvokeInput.payload(request);
        final CallTrace trace =
                tracer.begin(
                        request,
                        function,
                        InvokeInput.isEvent(request)
                                ? CallTrace.Trigger.EVENT
                                : CallTrace.Trigger.INVOKE);
        return HttpInvocation.of(
                request,
                function,
                payload,
                options.withAttributes(asked).withKey(HttpInvocation.keyOf(request)),
                trace);
    }

    private Response dryRun(final FunctionName function) {
        if (!exists.test(function)) {
            throw Outcomes.notFound(function);
        }
        return Response.empty(204);
    }

    private CompletableFuture<Response> invoke(final Invocation call) {
        return invoker.invoke(call)
                .thenApply(
                        result -> {
                            final LambdaError refusal = Outcomes.refusal(call.function(), result);
                            final Response response =
                                    refusal == null ? answer(call, result) : refusal.response();
                            return result.invocationId() == 0
                                    ? response
                                    : response.header(
                                            Response.CALL_ID,
                                            CallId.of(result.invocationId()).toString());
                        });
    }

    private static Response answer(final Invocation call, final InvocationResult result) {
        final CallAttributes asked = call.options().attributes();
        final Response response =
                result.isOk()
                        ? Response.of(200, Response.JSON, result.payload())
                        : Response.of(
                                        200,
                                        Response.JSON,
                                        CallError.of(result, asked.requestId()).json())
                                .header("X-Amz-Function-Error", "Unhandled");
        if (asked.wantsLogTail()) {
            response.header("X-Amz-Log-Result", logOf(result));
        }
        return response.header(EXECUTED_VERSION, Qualifier.nameOf(result.version()));
    }

    private CompletableFuture<Response> stream(final Invocation call) {

        final FunctionName function = call.function();
        final CallAttributes asked = call.options().attributes();
        return streams.open(call)
                .thenApply(
                        bytes -> {
                            final Chunks events =
                                    new EventStream(
                                            bytes,
                                            () ->
                                                    completion(
                                                            function,
                                                            asked,
                                                            bytes.result().join()));
                            return Response.streamed(200, EventStream.CONTENT_TYPE, events)
                                    .header(EXECUTED_VERSION, Qualifier.nameOf(bytes.version()));
                        });
    }

    private static ObjectNode completion(
            final FunctionName function,
            final CallAttributes asked,
            final InvocationResult result) {
        final ObjectNode completion = Json.object();
        final LambdaError lost = Outcomes.refusal(function, result);
        if (lost != null) {
            completion.put("ErrorCode", lost.type()).put("ErrorDetails", lost.getMessage());
        } else if (!result.isOk()) {
            final CallError error = CallError.of(result, asked.requestId());
            completion
                    .put("ErrorCode", error.type())
                    .put("ErrorDetails", new String(error.json(), UTF_8));
        }
        return asked.wantsLogTail() ? completion.put("LogResult", logOf(result)) : completion;
    }

    private static String logOf(final InvocationResult result) {
        return Base64.getEncoder().encodeToString(result.attributes().logTail());
    }
}
