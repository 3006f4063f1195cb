package io.berth.front.page;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.front.http.Json;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.TenantPool;
import io.berth.logs.LogQuery;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Serves the web console. The tenant always comes from the user's key, never a parameter. */
public final class PageRoutes {
    private static final int THREADS = 4;
    private static final int LINES = 500;
    private static final int OVERVIEW_LIMIT_MS = 3_000;

    /** How long a tenant's overview is cached and shared among its users. */
    private static final long FRESH_MS = 800;

    private final AnyNode nodes;
    private final Map<String, CompletableFuture<byte[]>> overviews = new ConcurrentHashMap<>();

    // Separate pools, so that an unresponsive worker delays neither overviews nor deployments.
    private final TenantPool forOverviews = new TenantPool("berth-front-page", THREADS);
    private final TenantPool forLogs = new TenantPool("berth-front-logs", THREADS);

    /** The fields of a {@link LogQuery} that the web console supplies. */
    record Wanted(String function, String call, Map<String, Long> cursor) {}

    public PageRoutes(final AnyNode nodes) {
        this.nodes = nodes;
    }

    public void addTo(final Routes routes) {
        routes.add("GET", "/page/overview", this::overview).forPage();
        routes.add("POST", "/page/logs", this::logs).forPage();
        routes.addWithOwnThread("GET", "/", request -> PageFiles.get("index.html")).open();
        routes.addWithOwnThread(
                        "GET", "/page/{file}", request -> PageFiles.get(request.parameter("file")))
                .open();
    }

    private CompletableFuture<Response> overview(final Request request) {
        return overviews
                .computeIfAbsent(request.tenant(), this::look)
                .thenApply(PageRoutes::answer);
    }

    private CompletableFuture<byte[]> look(final String tenant) {
        final String request = ControlChannel.request("/tenant", "tenant", tenant);
        final CompletableFuture<byte[]> overview =
                CompletableFuture.supplyAsync(
                        () -> ask(request, null, OVERVIEW_LIMIT_MS), forOverviews.of(tenant));
        overview.whenCompleteAsync(
                (any, problem) -> overviews.remove(tenant),
                CompletableFuture.delayedExecutor(FRESH_MS, TimeUnit.MILLISECONDS, Runnable::run));
        return overview;
    }

    private CompletableFuture<Response> logs(final Request request) {
        return CompletableFuture.supplyAsync(
                () -> answer(ask(LogQuery.PATH, Json.bytes(query(request)), LogQuery.LIMIT_MS)),
                forLogs.of(request.tenant()));
    }

    private static LogQuery query(final Request request) {
        try {
            final Wanted wanted = ControlJson.read(request.body(), Wanted.class);
            return new LogQuery(
                    request.tenant(), wanted.function(), wanted.call(), 0, wanted.cursor(), LINES);
        } catch (final IOException ex) {
            throw LambdaError.invalidContent("The body must have function, call and cursor.");
        }
    }

    private byte[] ask(final String request, final byte[] body, final int limitMs) {
        try {
            return nodes.ask(request, body, limitMs);
        } catch (final ControlException no) {
            throw no.status() == ControlException.NOT_FOUND
                    ? LambdaError.notFound("There is " + no.getMessage() + ".")
                    : LambdaError.denied("This front end's key is not an owner of your tenant.");
        } catch (final IOException ex) {
            throw LambdaError.service(
                    "The cluster does not respond: it has no leader, is too busy, or can't be"
                            + " reached over TCP.");
        }
    }

    private static Response answer(final byte[] json) {
        return Response.of(200, Response.JSON, json).header("Cache-Control", "no-store");
    }
}
