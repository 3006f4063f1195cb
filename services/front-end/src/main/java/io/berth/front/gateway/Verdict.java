package io.berth.front.gateway;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.url.EventContext;
import io.berth.json.Json;
import io.berth.routes.Authorizer;
import java.io.IOException;

/**
 * The result of a Lambda authorizer.
 *
 * @param policy the policy document, or a boolean for a simple response.
 * @param bytes the size of the result.
 */
record Verdict(JsonNode policy, EventContext.Grant grant, int bytes) {
    static final int MAX_BYTES = 16 << 10;

    /** Throws {@link IllegalArgumentException} with the reason if the result is invalid. */
    static Verdict parse(final Authorizer.Style style, final byte[] result) {
        if (result.length > MAX_BYTES) {
            throw new IllegalArgumentException("it exceeds 16 KiB");
        }
        final JsonNode json = treeOf(result);
        final boolean isSimple = style == Authorizer.Style.SIMPLE;
        final JsonNode policy = json.path(isSimple ? "isAuthorized" : "policyDocument");
        if (isSimple ? !policy.isBoolean() : !policy.has("Statement")) {
            throw new IllegalArgumentException(
                    isSimple
                            ? "isAuthorized must be true or false"
                            : "it needs a policyDocument with a Statement");
        }
        final ObjectNode context =
                json.path("context") instanceof final ObjectNode given ? given : Json.object();
        return new Verdict(
                policy,
                new EventContext.Grant(json.path("principalId").asText(""), context, 0),
                result.length);
    }

    /** An authorizer asks for a 401 by failing with, or returning, the message "Unauthorized". */
    static boolean isUnauthorized(final byte[] result) {
        return result.length <= MAX_BYTES
                && treeOf(result).path("errorMessage").asText().equals("Unauthorized");
    }

    private static JsonNode treeOf(final byte[] result) {
        try {
            return Json.tree(result, StreamReadConstraints.defaults());
        } catch (final IOException ex) {
            return MissingNode.getInstance();
        }
    }

    boolean allows(final RouteArns arns) {
        return policy.isBoolean() ? policy.asBoolean() : Policy.allows(policy, arns);
    }

    Verdict withLatency(final long latencyMs) {
        return new Verdict(
                policy,
                new EventContext.Grant(grant.principalId(), grant.context(), latencyMs),
                bytes);
    }
}
