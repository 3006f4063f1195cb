package io.berth.front.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.front.http.Request;
import io.berth.front.url.EventContext;
import io.berth.json.Json;
import io.berth.routes.KeySource;
import io.berth.wire.TenantIds;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.io.UncheckedIOException;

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

    /** A proxy may have added its header to the caller's, so two of them give an invalid ID. */
    static String claimedTenantId(
            final KeySource source, final Request request, final EventContext context) {
        return source != null && source.place() == KeySource.Place.HEADER
                ? String.join(",", request.headers().getAll(source.name()))
                : valueOf(source, request, context);
    }

    /** Returns the value, or the empty text if the request lacks it. */
    static String valueOf(
            final KeySource source, final Request request, final EventContext context) {
        if (source == null) {
            return "";
        }
        return switch (source.place()) {
            case HEADER -> request.headers().get(source.name(), "");
            case COOKIE -> cookie(request, source.name());
            case CLAIM ->
                    context.authorizer() == null ? "" : claim(context.authorizer(), source.name());
        };
    }

    private static String cookie(final Request request, final String name) {
        for (final String line : request.headers().getAll(HttpHeaderNames.COOKIE)) {
            for (final String cookie : line.split(";")) {
                final int equals = cookie.indexOf('=');
                if (equals > 0 && cookie.substring(0, equals).strip().equals(name)) {
                    return cookie.substring(equals + 1).strip();
                }
            }
        }
        return "";
    }

    private static String claim(final EventContext.Consent consent, final String name) {
        try {
            final JsonNode said = Json.MAPPER.readTree(consent.json());
            return said.path("claims")
                    .path(name)
                    .asText(name.equals("principalId") ? said.path(name).asText() : "");
        } catch (final IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
