package io.berth.front.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** What a server answers. All routes are added before it starts; the first that matches counts. */
public final class Routes {
    private static final int BLOCKING_THREADS = 16;

    /** Runs on a thread that serves many connections, and must not block. */
    @FunctionalInterface
    public interface Handler {
        CompletableFuture<Response> handle(Request request);
    }

    /** Runs on one of a few threads that may wait for the cell. */
    @FunctionalInterface
    public interface BlockingHandler {
        Response handle(Request request);
    }

    /** Looks at the head of a request. Like a {@link Handler}, it must not block. */
    @FunctionalInterface
    public interface Admission {
        /** Completes with the tenant whose shares the request uses, or fails with a refusal. */
        CompletableFuture<String> tenantOf(Request head);
    }

    private final List<Route> routes = new ArrayList<>();
    private final Function<String, Executor> blocking;
    private final Route unknown =
            new Route("*", "/*", Routes::refuse).open().admittedBy(Routes::refuse);

    public Routes() {
        blocking = new TenantPool("berth-front-blocking", BLOCKING_THREADS)::of;
    }

    /**
     * @param blocking runs the handlers that wait.
     */
    public Routes(final Executor blocking) {
        this.blocking = tenant -> blocking;
    }

    /**
     * @param method {@code *}: any.
     * @param path such as {@code /functions/{name}/code}; with {@code /*} at its end all below it,
     *     too.
     */
    public Route add(final String method, final String path, final Handler handler) {
        final Route route = new Route(method, path, handler);
        routes.add(route);
        return route;
    }

    /** As {@link #add}, for a handler that waits. */
    public Route addBlocking(
            final String method, final String path, final BlockingHandler handler) {
        return addBlocking(method, path, blocking, handler);
    }

    /**
     * As {@link #addBlocking}, with a thread of its own, so that it never waits for the cluster.
     */
    public Route addWithOwnThread(
            final String method, final String path, final BlockingHandler handler) {
        return addBlocking(method, path, new TenantPool("berth-front-local", 1)::of, handler);
    }

    private Route addBlocking(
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

    /** Returns a tenant's share of the threads that may wait; see {@link TenantPool#of}. */
    public Executor blocking(final String tenant) {
        return blocking.apply(tenant);
    }

    Route find(final String method, final String[] segments) {
        for (final Route route : routes) {
            if (route.matches(method, segments)) {
                return route;
            }
        }
        return unknown;
    }

    private static <T> CompletableFuture<T> refuse(final Request request) {
        throw new LambdaError(
                404,
                "UnknownOperationException",
                request.method() + " " + request.rawPath() + " is not supported by Berth.");
    }
}
