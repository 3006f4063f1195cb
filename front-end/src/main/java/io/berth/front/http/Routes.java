package io.berth.front.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** What a server answers. All routes are added before it starts; the first that matches counts. */
public final class Routes {
    private static final int BLOCKING_THREADS = 16;
    private static final int MOST_WAITING = 1_024;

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

    private final List<Route> routes = new ArrayList<>();
    private final Executor blocking;
    private final Route unknown = new Route("*", "/*", Routes::refuse).open();

    public Routes() {
        this(pool("berth-front-blocking", BLOCKING_THREADS));
    }

    /**
     * @param blocking runs the handlers that wait.
     */
    public Routes(final Executor blocking) {
        this.blocking = blocking;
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
        return add(
                method,
                path,
                request -> CompletableFuture.supplyAsync(() -> handler.handle(request), blocking));
    }

    /**
     * The threads that may wait. Where too much waits for them, it throws {@link LambdaError#busy}.
     */
    public Executor blocking() {
        return blocking;
    }

    Route find(final String method, final String[] segments) {
        for (final Route route : routes) {
            if (route.matches(method, segments)) {
                return route;
            }
        }
        return unknown;
    }

    private static CompletableFuture<Response> refuse(final Request request) {
        throw new LambdaError(
                404,
                "UnknownOperationException",
                request.method() + " " + request.rawPath() + " is not supported by Berth.");
    }

    /** Its threads are there only while there is work. */
    public static Executor pool(final String name, final int threads) {
        final ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(MOST_WAITING),
                        new DefaultThreadFactory(name, true),
                        (task, full) -> {
                            throw LambdaError.busy(
                                    MOST_WAITING + " requests wait in this front end");
                        });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
