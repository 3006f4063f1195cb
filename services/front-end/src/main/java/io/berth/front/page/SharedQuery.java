package io.berth.front.page;

import io.berth.concurrent.TenantPool;
import io.berth.control.ControlException;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A route that asks the cluster about a tenant, or about its function in the query parameter {@code
 * function}. The tenant's users share each response for a moment, so more browsers cause no more
 * work.
 */
public final class SharedQuery implements Routes.Handler {
    private static final long FRESH_MS = 800;

    /** Returns JSON. It may block. {@code function} is empty if the request names none. */
    public interface Source {
        byte[] ask(String tenant, String function) throws IOException;
    }

    private record Subject(String tenant, String function) {}

    private final Map<Subject, CompletableFuture<byte[]>> responses = new ConcurrentHashMap<>();
    private final TenantPool threads;
    private final Source source;

    public SharedQuery(final TenantPool threads, final Source source) {
        this.threads = threads;
        this.source = source;
    }

    @Override
    public CompletableFuture<Response> handle(final Request request) {
        final String function = Objects.toString(request.query("function"), "");
        if (!function.isEmpty() && !Qualifier.isPossibleFunction(function)) {
            throw LambdaError.notFound("No function can have this name.");
        }
        return responses
                .computeIfAbsent(new Subject(request.tenant(), function), this::start)
                .thenApply(SharedQuery::respond);
    }

    private CompletableFuture<byte[]> start(final Subject subject) {
        final CompletableFuture<byte[]> response =
                CompletableFuture.supplyAsync(() -> ask(subject), threads.of(subject.tenant()));
        response.whenCompleteAsync(
                (any, problem) -> responses.remove(subject),
                CompletableFuture.delayedExecutor(FRESH_MS, TimeUnit.MILLISECONDS, Runnable::run));
        return response;
    }

    private byte[] ask(final Subject subject) {
        try {
            return source.ask(subject.tenant(), subject.function());
        } catch (final IOException ex) {
            throw errorOf(ex);
        }
    }

    /**
     * Turns the failure of a request to the nodes into an error that names none of their addresses.
     */
    public static LambdaError errorOf(final IOException failure) {
        if (failure instanceof ControlException no) {
            return no.status() == ControlException.NOT_FOUND
                    ? LambdaError.notFound("There is " + no.getMessage() + ".")
                    : LambdaError.denied("This front end's key is not an owner of your tenant.");
        }
        return LambdaError.service(
                "The cluster does not respond: it has no leader, is too busy, or can't be"
                        + " reached over TCP.");
    }

    public static Response respond(final byte[] json) {
        return Response.of(200, Response.JSON, json).header("Cache-Control", "no-store");
    }
}
