package io.berth.front.http;

import io.berth.concurrent.TenantPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/** A server's routing table; the first match wins. Add all routes before the server starts. */
public final class Routes {
    private static final int BLOCKING_THREADS = 16;

    /** A request handler that runs on an event loop and must not block. */
    @FunctionalInterface
    public interface Handler {
        CompletableFuture<Response> handle(Request request);
    }

    /** A request handler that runs in a small thread pool and may wait for the cluster. */
    @FunctionalInterface
    public interface BlockingHandler {
        Response handle(Request request);
    }

    /** Checks a request before its body is read. Like a {@link Handler}, it must not block. */
    @FunctionalInterface
    public interface Admission {
        /** Completes with the tenant whose shares the request uses, or fails to reject it. */
        CompletableFuture<String> tenantOf(Request head);
    }

    private final List<Endpoint> routes = new ArrayList<>();
    private final Function<String, Executor> blocking;
    private Predicate<Request> isForHost = request -> false;
    private Function<Request, CompletableFuture<Boolean>> isUnowned;
    private Endpoint forHosts;
    private Misdirections misdirections;
    private final Endpoint unknown =
            new Endpoint("*", "/*", Routes::refuseUnknown)
                    .open()
                    .forUnknown()
                    .admittedBy(Routes::refuseUnknown);

    public Routes() {
        blocking = new TenantPool("berth-front-blocking", BLOCKING_THREADS)::of;
    }

    /** Creates a routing table whose blocking handlers run on the given executor. */
    public Routes(final Executor blocking) {
        this.blocking = tenant -> blocking;
    }

    private Routes(final Routes original) {
        blocking = original.blocking;
        routes.addAll(original.routes);
        isForHost = original.isForHost;
        isUnowned = original.isUnowned;
        forHosts = original.forHosts;
        misdirections = original.misdirections;
    }

    /**
     * Returns a table with the same routes and threads, but without the API's route for this path.
     */
    public Routes without(final String path) {
        final Routes rest = new Routes(this);
        rest.routes.removeIf(
                route -> route.fixedLength() > 1 && route.matches("GET", new PathSegments(path)));
        return rest;
    }

    /**
     * Adds a route. The method {@code *} matches any method.
     *
     * @param path a pattern such as {@code /functions/{name}/code}; a trailing {@code /*} also
     *     matches all paths below it.
     */
    public Endpoint add(final String method, final String path, final Handler handler) {
        final Endpoint route = new Endpoint(method, path, handler);
        routes.add(route);
        return route;
    }

    /**
     * Adds the route for all requests to tenants' hosts, which then never reach another route.
     *
     * @param hasNoOwner completes with true if the host's tenant turns out not to exist, which
     *     leaves the request to the other routes. It must not block.
     */
    public Endpoint addForHosts(
            final Predicate<Request> isTenants,
            final Function<Request, CompletableFuture<Boolean>> hasNoOwner,
            final Handler handler) {
        isForHost = isTenants;
        isUnowned = hasNoOwner;
        forHosts = new Endpoint("*", "/*", handler).forHosts();
        return forHosts;
    }

    public void refuse(final Misdirections recognised) {
        misdirections = recognised;
    }

    /** Returns null if every request counts as one for this server. */
    Misdirections misdirections() {
        return misdirections;
    }

    /** Like {@link #add}, for a handler that blocks. */
    public Endpoint addBlocking(
            final String method, final String path, final BlockingHandler handler) {
        return addBlocking(method, path, blocking, handler);
    }

    /** Like {@link #addBlocking}, but on a dedicated thread that cluster calls can't hold up. */
    public Endpoint addWithOwnThread(
            final String method, final String path, final BlockingHandler handler) {
        return addBlocking(method, path, new TenantPool("berth-front-local", 1)::of, handler);
    }

    /** Like {@link #addBlocking}, but on the executor that {@code threads} has for the tenant. */
    public Endpoint addBlocking(
            final String method,
            final String path,
            final Function<String, Executor> threads,
            final BlockingHandler handler) {
        return add(
                method,
                path,
                request ->
                        CompletableFuture.supplyAsync(
                                () -> CurrentRequest.handle(request, handler),
                                threads.apply(request.chargedTenant())));
    }

    /** Returns a tenant's executor for blocking work; see {@link TenantPool#of}. */
    public Executor blocking(final String tenant) {
        return blocking.apply(tenant);
    }

    Endpoint find(final Request request, final PathSegments segments) {
        return isForHost.test(request) ? forHosts : findInApi(request, segments);
    }

    CompletableFuture<Boolean> isUnowned(final Request request) {
        return isUnowned.apply(request);
    }

    Endpoint findInApi(final Request request, final PathSegments segments) {
        final String method = request.method();
        for (final Endpoint route : routes) {
            if (route.matches(method, segments) && route.matchesTarget(request)) {
                return route;
            }
        }
        return unknown;
    }

    private static <T> CompletableFuture<T> refuseUnknown(final Request request) {
        throw new LambdaError(
                404,
                "UnknownOperationException",
                request.method() + " " + request.rawPath() + " is not supported by Berth.");
    }
}
