package io.berth.front.gateway;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.berth.client.InvocationResult;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.invoke.Outcomes;
import io.berth.front.jwt.TokenPatterns;
import io.berth.front.url.EventContext;
import io.berth.front.url.EventV1;
import io.berth.front.url.EventV2;
import io.berth.front.url.HttpCalls;
import io.berth.invoker.Invocation;
import io.berth.json.Json;
import io.berth.routes.Authorizer;
import io.berth.routes.IdentitySource;
import io.berth.storage.Sha256;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Calls Lambda authorizers and enforces their results. Thread-safe. */
final class Authorizers {
    /** The limit on the cached results' JSON. Their trees take several times as much. */
    private static final int MAX_CACHED_BYTES = 4 << 20;

    private final HttpCalls calls;
    private final LongSupplier clock;
    private final Cache<Key, Verdict> verdicts;
    private final TokenPatterns patterns = new TokenPatterns();

    /** {@code identity} is a digest, because the values are secrets and may be long. */
    private record Key(
            String tenant, String stageArn, Authorizer.Lambda authorizer, String identity) {
        Duration lifetime(final Verdict any) {
            return Duration.ofSeconds(authorizer.cacheS());
        }
    }

    /**
     * A request that needs an authorizer's consent.
     *
     * @param tenantId the one that the caller has chosen, or empty. A result holds only for it.
     */
    record Question(
            Request request,
            ServedSite site,
            Authorizer.Lambda authorizer,
            EventContext context,
            RouteArns arns,
            String tenantId) {
        boolean isFormat1() {
            return authorizer.style() == Authorizer.Style.TOKEN
                    || authorizer.style() == Authorizer.Style.REQUEST_V1;
        }

        /** Returns the event that the route's function would get, without the body. */
        ObjectNode event() {
            try {
                return (ObjectNode)
                        Json.tree(
                                isFormat1()
                                        ? EventV1.of(request, context, false)
                                        : EventV2.of(request, context, false),
                                StreamReadConstraints.defaults());
            } catch (final IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }

        /** Returns all values, so that a cached result covers only what the authorizer saw. */
        List<String> valuesOf(final IdentitySource source) {
            return switch (source.place()) {
                case HEADER -> request.headers().getAll(source.name());
                case QUERY -> request.query().getOrDefault(source.name(), List.of());
                case STAGE_VARIABLE ->
                        List.of(context.stage().variables().getOrDefault(source.name(), ""));
                case CONTEXT -> List.of(contextValue(source.name()));
            };
        }

        private String contextValue(final String name) {
            return switch (name) {
                case "httpMethod" -> request.method();
                case "path" -> context.pathWithStage();
                case "routeKey" -> context.routeKey();
                case "identity.sourceIp" -> request.sourceIp();
                case "identity.userAgent" -> request.headers().get(HttpHeaderNames.USER_AGENT, "");
                default -> event().at("/requestContext/" + name.replace('.', '/')).asText("");
            };
        }
    }

    Authorizers(final HttpCalls calls, final LongSupplier clock) {
        this.calls = calls;
        this.clock = clock;
        verdicts =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .ticker(clock::getAsLong)
                        .maximumWeight(MAX_CACHED_BYTES)
                        .weigher((Key key, Verdict verdict) -> 256 + verdict.bytes())
                        .expireAfter(Expiry.writing(Key::lifetime))
                        .build();
    }

    /**
     * Completes with what the function is told about the caller, or fails with the refusal.
     *
     * @param arnsOf returns the names that the request would have with another method.
     */
    CompletableFuture<EventContext.Grant> check(
            final Question question, final Function<String, RouteArns> arnsOf) {
        final Authorizer.Lambda authorizer = question.authorizer;
        if (question.arns.isTooLong()) {
            throw GatewayErrors.of(414, "Request URI too long");
        }
        final List<List<String>> values =
                authorizer.sources().stream().map(question::valuesOf).toList();
        final List<String> identity = values.stream().map(all -> String.join(",", all)).toList();
        checkIdentity(question, identity);
        final Key key =
                authorizer.cacheS() == 0 || identity.isEmpty()
                        ? null
                        : new Key(
                                question.site.tenant(),
                                question.site.stageArn(),
                                authorizer,
                                Sha256.of(Json.bytes(List.of(values, question.tenantId))));
        final Verdict cached = key == null ? null : verdicts.getIfPresent(key);
        final CompletableFuture<Verdict> verdict =
                cached == null
                        ? ask(question, identity, key)
                        : CompletableFuture.completedFuture(cached);
        return verdict.thenApply(
                found -> {
                    if (!found.allows(question.arns)) {
                        throw GatewayErrors.forbidden();
                    }
                    if (authorizer.style() != Authorizer.Style.SIMPLE) {
                        MethodOverrides.checkPolicy(
                                question.request, method -> found.allows(arnsOf.apply(method)));
                    }
                    return found.grant();
                });
    }

    private void checkIdentity(final Question question, final List<String> identity) {
        final Authorizer.Lambda authorizer = question.authorizer;
        // Without a cache, a REST API leaves missing values to a request authorizer.
        final boolean isOptional =
                !question.context.isHttpApi()
                        && authorizer.style() == Authorizer.Style.REQUEST_V1
                        && authorizer.cacheS() == 0;
        if (!isOptional && identity.contains("")) {
            throw GatewayErrors.unauthorized();
        }
        if (authorizer.style() == Authorizer.Style.TOKEN
                && !authorizer.tokenPattern().isEmpty()
                && !patterns.matches(authorizer.tokenPattern(), identity.get(0))) {
            throw GatewayErrors.unauthorized();
        }
    }

    private CompletableFuture<Verdict> ask(
            final Question question, final List<String> identity, final Key key) {
        final Invocation call =
                calls.callOf(
                        question.request,
                        question.site.function(question.authorizer.function()),
                        Json.bytes(eventOf(question, identity)),
                        null);
        final long startNs = clock.getAsLong();
        return calls.invoke(call)
                .thenApply(
                        result -> {
                            final Verdict verdict =
                                    verdictOf(question.authorizer.style(), call, result);
                            // Many authorizers allow the ARN that they were asked about.
                            if (key != null && !question.arns.hasWildcard()) {
                                verdicts.put(key, verdict);
                            }
                            return verdict.withLatency(
                                    Duration.ofNanos(clock.getAsLong() - startNs).toMillis());
                        });
    }

    private static ObjectNode eventOf(final Question question, final List<String> identity) {
        if (question.authorizer.style() == Authorizer.Style.TOKEN) {
            return Json.object()
                    .put("type", "TOKEN")
                    .put("authorizationToken", identity.get(0))
                    .put("methodArn", question.arns.primary());
        }
        final ObjectNode event = question.event().put("type", "REQUEST");
        if (!question.isFormat1()) {
            identity.forEach(event.putArray("identitySource")::add);
            return event.put("routeArn", question.arns.primary());
        }
        if (question.context.isHttpApi()) {
            final String joined = String.join(",", identity);
            event.put("identitySource", joined).put("authorizationToken", joined);
        }
        // Unlike a route's function, a REST API's authorizer gets empty objects instead of null.
        event.propertyStream()
                .filter(field -> field.getValue().isNull())
                .map(Map.Entry::getKey)
                .toList()
                .forEach(event::putObject);
        return event.put("methodArn", question.arns.primary());
    }

    private Verdict verdictOf(
            final Authorizer.Style style, final Invocation call, final InvocationResult result) {
        final LambdaError refusal = Outcomes.refusal(call.function(), result);
        if (refusal != null
                && (refusal.status() == 429
                        || result.end() == ClientEnd.NOT_RUN
                                && result.reason() == EndReason.UNAVAILABLE)) {
            throw refusal;
        }
        if (refusal == null && Verdict.isUnauthorized(result.payload())) {
            throw GatewayErrors.unauthorized();
        }
        if (!result.isOk()) {
            final String type = result.attributes().errorType();
            calls.note(
                    call,
                    result,
                    "a route returned 500 because this authorizer failed: "
                            + (type.isEmpty() ? result.message() : type));
            throw GatewayErrors.internal();
        }
        try {
            return Verdict.parse(style, result.payload());
        } catch (final IllegalArgumentException ex) {
            calls.note(
                    call,
                    result,
                    "a route returned 500 because this authorizer's result is invalid: "
                            + ex.getMessage());
            throw GatewayErrors.internal();
        }
    }

    /**
     * The result of a Lambda authorizer.
     *
     * @param policy the policy document, or a boolean for a simple response.
     * @param bytes the size of the result.
     */
    private record Verdict(JsonNode policy, EventContext.Grant grant, int bytes) {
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

        /**
         * An authorizer asks for a 401 by failing with, or returning, the message "Unauthorized".
         */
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
}
