package io.berth.front.url;

import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.client.loans.PoolLane;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.Rejection;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.invoke.Outcomes;
import io.berth.front.pool.PoolRequest;
import io.berth.front.proxy.PassedCall;
import io.berth.front.trace.CallTrace;
import io.berth.wire.StickyKey;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The request of a route or a function URL for a function's servers. */
final class ServerCall implements PassedCall {
    final CompletableFuture<Response> response = new CompletableFuture<>();

    private final HttpCalls calls;
    private final Request request;
    private final FunctionName function;
    private final PoolLane lane;
    private final String key;
    private final String target;
    private final boolean isUpgrade;
    private final boolean readsTrailers;

    /** Null unless the function is a pool with settings for front ends. */
    private final PoolRequest pooled;

    /** Null if the request is not traced. */
    private final CallTrace trace;

    ServerCall(
            final HttpCalls calls,
            final Request request,
            final FunctionName function,
            final PoolRequest pooled,
            final String key,
            final EventContext context,
            final CallTrace trace) {
        this.calls = calls;
        this.request = request;
        this.function = function;
        this.pooled = pooled;
        lane =
                pooled == null
                        ? PoolLane.of(function.tenant() + '/' + function.inCluster())
                        : pooled.lane();
        this.key = key;
        this.trace = trace;
        target = PassedHttp.targetOf(request, context);
        final HttpHeaders headers = request.headers();
        // Any other protocol, such as h2c, could carry requests past the routes' authorizers.
        isUpgrade =
                headers.contains(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                        && headers.containsValue(
                                HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true);
        readsTrailers = headers.containsValue(HttpHeaderNames.TE, HttpHeaderValues.TRAILERS, true);
        PassedHttp.prepare(request, context);
        if (!lane.team().isEmpty()) {
            headers.add(PassedHttp.TEAM, lane.team());
        }
    }

    @Override
    public Request request() {
        return request;
    }

    @Override
    public PoolLane lane() {
        return lane;
    }

    @Override
    public PoolRequest pooled() {
        return pooled;
    }

    @Override
    public String target() {
        return target;
    }

    @Override
    public long keyHash() {
        return pooled != null && key.isEmpty() ? pooled.conversation() : StickyKey.hash(key);
    }

    @Override
    public boolean isUpgrade() {
        return isUpgrade;
    }

    @Override
    public boolean readsTrailers() {
        return readsTrailers;
    }

    @Override
    public void passToWorker() {
        end();
        if (pooled != null && !pooled.mayUseWorker()) {
            respond(
                    Response.json(
                            503,
                            Map.of(
                                    "message",
                                    "A pool with teams or models needs a front end that reaches its servers itself; the manual lists the conditions under 'Your own HTTP servers'")));
            return;
        }
        request.exchange()
                .readWholeBody()
                .thenCompose(
                        whole ->
                                calls.passToWorker(
                                        request,
                                        function,
                                        key,
                                        PassedHttp.payloadOf(request, target),
                                        trace))
                .whenComplete(
                        (answer, failure) -> {
                            if (failure == null) {
                                response.complete(answer);
                            } else {
                                response.completeExceptionally(failure);
                            }
                        });
    }

    @Override
    public void refuse(final EndReason reason, final Rejection details) {
        final InvocationResult result = InvocationResult.notRun(reason, lane.function(), details);
        end();
        if (trace != null) {
            trace.onSend().accept(result, null);
        }
        response.completeExceptionally(
                reason == EndReason.POOL_IS_SHARED
                        ? new LambdaError(
                                503,
                                "ServiceUnavailableException",
                                "The pool has just changed: send the request again.")
                        : Outcomes.refusal(function, result));
    }

    @Override
    public void onSent(final long askedNs, final long sentNs) {
        if (trace != null) {
            trace.onPassed(askedNs, sentNs);
        }
    }

    @Override
    public void respond(final Response answer) {
        if (pooled == null || answer.isPassed()) {
            response.complete(answer);
        } else {
            end();
            response.complete(pooled.inOwnProtocol(answer));
        }
    }

    private void end() {
        if (pooled != null) {
            pooled.end();
        }
    }

    @Override
    public void onServed(final long sentNs, final long endedNs, final String failure) {
        end();
        calls.count(function, endedNs - sentNs, failure);
        if (trace != null) {
            trace.onServed(endedNs, failure);
        }
        if (failure != null) {
            // What follows the second colon comes from the network stack, and may name the server.
            calls.noteFailure(request, function, failure.replaceFirst("^([^:]*:[^:]*):.*", "$1"));
        }
    }
}
