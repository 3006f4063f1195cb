package io.berth.front.gateway;

import io.berth.front.http.Request;
import io.berth.front.url.EventContext;
import io.berth.routes.KeySource;
import io.berth.wire.TenantIds;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.ArrayList;
import java.util.List;

/** Finds the sticky key and the tenant ID of a request. Their sources are null if unused. */
final class RequestKeys {
    private RequestKeys() {}

    /** Returns the tenant ID, and refuses a request that has no valid one. */
    static String tenantId(
            final KeySource source, final Request request, final EventContext context) {
        final String id = claimedTenantId(source, request, context);
        if (source == null || TenantIds.isValid(id)) {
            return id;
        }
        throw GatewayErrors.of(
                source.place() == KeySource.Place.CLAIM ? 403 : 400,
                "The request needs one valid tenant ID in " + source);
    }

    /**
     * Two values give an invalid ID. A proxy may have added its header to the caller's, and another
     * tenant's page may have set a cookie for the parent domain.
     */
    static String claimedTenantId(
            final KeySource source, final Request request, final EventContext context) {
        return source == null ? "" : String.join(",", valuesOf(source, request, context));
    }

    /** Returns the value, or the empty text if the request lacks it. */
    static String valueOf(
            final KeySource source, final Request request, final EventContext context) {
        final List<String> values = valuesOf(source, request, context);
        return values.isEmpty() ? "" : values.get(0);
    }

    private static List<String> valuesOf(
            final KeySource source, final Request request, final EventContext context) {
        if (source == null) {
            return List.of();
        }
        return switch (source.place()) {
            case HEADER -> request.headers().getAll(source.name());
            case COOKIE -> cookies(request, source.name());
            case CLAIM ->
                    context.authorizer() == null
                            ? List.of()
                            : List.of(context.authorizer().claim(source.name()));
        };
    }

    private static List<String> cookies(final Request request, final String name) {
        final List<String> values = new ArrayList<>(1);
        for (final String line : request.headers().getAll(HttpHeaderNames.COOKIE)) {
            for (final String cookie : line.split(";")) {
                final int equals = cookie.indexOf('=');
                if (equals > 0 && cookie.substring(0, equals).strip().equals(name)) {
                    values.add(cookie.substring(equals + 1).strip());
                }
            }
        }
        return values;
    }
}
