package io.berth.front.http;

import io.berth.concurrent.TenantPool;
import io.berth.concurrent.Throttle;
import io.berth.errors.Errors;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Authenticates requests, passes them to their routes, and turns any failure into a response. */
final class RequestRouter {
    /** Larger bodies are hashed and parsed in a thread pool, so as not to stall the event loop. */
    private static final int LARGE_BODY = 128 << 10;

    private final Routes routes;
    private final Authenticator gate;
    private final Consumer<String> log;
    private final TenantPool forLarge = new TenantPool("berth-front-large", HttpServer.THREADS);

    private final Throttle misdirected =
            new Throttle(TimeUnit.MINUTES.toNanos(1), System::nanoTime);
    private boolean requiresTls;
    private AccessLog accessLog;
    private ResponseCounter counter = (request, status, tookNs) -> {};
    private TrustedProxies proxies = TrustedProxies.NONE;

    RequestRouter(final Routes routes, final Authenticator gate, final Consumer<String> log) {
        this.routes = routes;
        this.gate = gate;
        this.log = log;
    }

    /** Returns a router with the same log and figures, for another port. */
    RequestRouter with(final Routes others, final boolean isForTls) {
        final RequestRouter router = new RequestRouter(others, gate, log);
        router.requiresTls = isForTls;
        router.accessLog = accessLog;
        router.counter = counter;
        router.proxies = proxies;
        return router;
    }

    void requireTls() {
        requiresTls = true;
    }

    void trust(final TrustedProxies trusted) {
        proxies = trusted;
    }

    void logTo(final AccessLog target) {
        accessLog = target;
    }

    void countIn(final ResponseCounter target) {
        counter = target;
    }

    void onResponse(final Request request, final Response response, final long tookNs) {
        if (request.routeName() != null) {
            counter.count(request, response.status(), tookNs);
        }
        if (!response.isPassed()) {
            log(request, response, tookNs);
        }
    }

    void log(final Request request, final Response response, final long tookNs) {
        if (accessLog != null) {
            accessLog.add(request, response, tookNs);
        }
    }

    Request route(final HttpRequest head, final InetSocketAddress peer, final boolean hasTls) {
        final Request request = new Request(head, peer, hasTls, gate, proxies);
        request.routeBy(routes);
        return request;
    }

    /**
     * Checks a request's headers with the authenticator and the route's {@link Routes.Admission}.
     * Returns the result of that admission check, or null if the route has none.
     */
    CompletableFuture<String> admit(final Request request) {
        if (!request.route().isForHosts()) {
            return admitToRoute(request);
        }
        return routes.isUnowned(request)
                .thenCompose(
                        isUnowned -> {
                            if (isUnowned) {
                                request.routeToApi(routes);
                            }
                            final CompletableFuture<String> tenant = admitToRoute(request);
                            return tenant == null
                                    ? CompletableFuture.completedFuture(request.chargedTenant())
                                    : tenant;
                        });
    }

    private CompletableFuture<String> admitToRoute(final Request request) {
        // This comes before authentication, whose errors another service's SDK could not read.
        final Misdirections others = routes.misdirections();
        final LambdaError refusal =
                others == null || request.route().isInvocation() ? null : others.refusalOf(request);
        if (refusal != null) {
            return CompletableFuture.failedFuture(logged(request, refusal));
        }
        final String tenant = gate.admit(request);
        if (requiresTls && !request.hasTls() && request.route().needsTls()) {
            throw LambdaError.denied("This front end requires TLS: use https:// in its URL.");
        }
        request.chargeTo(tenant);
        final Routes.Admission admission = request.route().admission();
        try {
            return admission == null ? null : admission.tenantOf(request);
        } catch (final RuntimeException ex) {
            return CompletableFuture.failedFuture(ex);
        }
    }

    /** Returns the error for a request whose admission check failed. */
    LambdaError refusalOf(final Request request, final Throwable failure) {
        final LambdaError error = errorOf(request, failure);
        final Misdirections others = routes.misdirections();
        final boolean isMissing = error.status() == 403 || error.status() == 404;
        final LambdaError refusal =
                others != null && isMissing && request.route().isInvocation()
                        ? others.refusalOfMissing(request)
                        : null;
        return refusal == null ? error : logged(request, refusal);
    }

    private LambdaError logged(final Request request, final LambdaError refusal) {
        // SDKs show only the status of a response to HEAD, so the log has to give the reason.
        if (request.method().equals("HEAD") && misdirected.admits("")) {
            log.accept("HEAD from " + request.sourceIp() + " got 400: " + refusal.getMessage());
        }
        return refusal;
    }

    /**
     * Runs the request's handler, then releases the request's slot in the account.
     *
     * @param answer called once, on any thread; it must release the response body's memory.
     */
    void dispatch(final Request request, final Account account, final Consumer<Response> answer) {
        start(request)
                .whenComplete(
                        (response, failure) -> {
                            request.releaseBody();
                            account.requests().release(1);
                            answer.accept(
                                    withRoom(
                                            account,
                                            failure == null
                                                    ? response
                                                    : request.route()
                                                            .responseTo(
                                                                    errorOf(request, failure))));
                        });
    }

    private CompletableFuture<Response> start(final Request request) {
        try {
            return request.body().length > LARGE_BODY
                    ? CompletableFuture.completedFuture(request)
                            .thenComposeAsync(
                                    RequestRouter::handle, forLarge.of(request.chargedTenant()))
                    : handle(request);
        } catch (final RuntimeException ex) {
            return CompletableFuture.failedFuture(ex);
        }
    }

    private static CompletableFuture<Response> handle(final Request request) {
        if (!request.route().isOpen()) {
            request.caller();
        }
        return request.route().handler().handle(request);
    }

    static Response withRoom(final Account account, final Response response) {
        return account.reserveResponse(response.body().length)
                ? response
                : LambdaError.resultLost("unread responses use all of berth.front.body.memory.")
                        .response();
    }

    LambdaError errorOf(final Request request, final Throwable failure) {
        final Throwable cause = Errors.causeOf(failure);
        final LambdaError error = LambdaError.of(cause);
        if (error != null) {
            return error;
        }
        tell("request " + request.id(), cause);
        return request.route()
                .failure(
                        "internal error in the front end; search its log for request "
                                + request.id()
                                + ".");
    }

    /** Logs why a streamed body ended early, unless its route has dealt with that. */
    void onCutOff(final Throwable failure) {
        final Throwable cause = Errors.causeOf(failure);
        if (LambdaError.of(cause) == null) {
            tell("a streamed response", cause);
        }
    }

    void tell(final String what, final Throwable failure) {
        final StackTraceElement[] trace = failure.getStackTrace();
        log.accept(what + " failed: " + failure + (trace.length == 0 ? "" : " at " + trace[0]));
    }
}
