package io.berth.front.url;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.http.Caller;
import io.berth.json.Json;
import io.berth.routes.ApiKind;
import io.berth.routes.Site;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * What an event says about the URL or route that a request has reached.
 *
 * @param path the request's path within the URL or site, percent-encoded.
 * @param prefix the URL's own path, which is empty at the root of a host.
 * @param resource the route's path pattern.
 * @param parameters the values of the pattern's parameters, percent-encoded.
 * @param contract see {@link Site#contract}. It is unknown for a function URL.
 * @param stagePath see {@link Site#stagePath}.
 * @param signer who signed the request, or null if no signature was needed.
 * @param authorizer what the route's authorizer says about the caller, or null.
 */
public record EventContext(
        String apiId,
        String path,
        String prefix,
        String routeKey,
        String resource,
        Map<String, String> parameters,
        Site.Stage stage,
        ApiKind contract,
        String stagePath,
        Caller signer,
        Consent authorizer) {

    /** The result of an authorizer that has admitted a request. */
    public sealed interface Consent {
        /** Returns what the authorizer says about the caller, as a JSON object. */
        String json();

        /** Returns a claim or a value of the authorizer's context, or the empty text. */
        default String claim(final String name) {
            try {
                final JsonNode said = Json.MAPPER.readTree(json());
                return said.path("claims")
                        .path(name)
                        .asText(name.equals("principalId") ? said.path(name).asText() : "");
            } catch (final IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }

    /** The JSON object with a token's {@code claims}, and in an HTTP API its {@code scopes}. */
    public record Claims(String json) implements Consent {}

    /** What a Lambda authorizer says about the caller. The latency of a cached result is 0. */
    public record Grant(String principalId, ObjectNode context, long latencyMs) implements Consent {
        @Override
        public String json() {
            final ObjectNode json = context.objectNode().put("principalId", principalId);
            return json.set("claims", context).toString();
        }
    }

    /** Returns the path with one leading slash. Callers often append one to a URL's last slash. */
    public static String pathOf(final String rest) {
        return rest.startsWith("//") ? rest.replaceFirst("/+", "/") : rest;
    }

    public EventContext with(final Consent consent) {
        return new EventContext(
                apiId,
                path,
                prefix,
                routeKey,
                resource,
                parameters,
                stage,
                contract,
                stagePath,
                signer,
                consent);
    }

    public boolean isHttpApi() {
        return contract == ApiKind.HTTP;
    }

    public String pathWithStage() {
        return stagePath.isEmpty() ? path : stagePath + path;
    }
}
