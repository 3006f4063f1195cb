package io.berth.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The stored form of a site. Routes refer to authorizers and CORS settings by their index. */
public final class SiteJson {
    private static final String API = "api";
    private static final String REGION = "region";
    private static final String TYPE = "type";
    private static final String FUNCTION = "function";
    private static final String AUTHORIZER = "authorizer";
    private static final String CORS = "cors";
    private static final String KEY = "key";
    private static final String TENANT_ID = "tenantId";

    private SiteJson() {}

    public static ObjectNode of(final Site site) {
        final ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("name", site.name())
                        .put("application", site.application())
                        .put(API, site.api().toString())
                        .put("stage", site.stage().name());
        if (!site.region().isEmpty()) {
            json.put(REGION, site.region());
        }
        putTexts(json, "hosts", site.hosts());
        putTexts(json, "binaryTypes", site.stage().binaryTypes());
        site.stage().variables().forEach(json.putObject("variables")::put);
        final Map<Authorizer, Integer> authorizers = new LinkedHashMap<>();
        final Map<Cors, Integer> cors = new LinkedHashMap<>();
        final ArrayNode routes = json.putArray("routes");
        for (final HttpRoute route : site.routes()) {
            final ObjectNode one =
                    routes.addObject()
                            .put("method", route.method())
                            .put("path", route.path())
                            .put(FUNCTION, route.function())
                            .put("format", route.format().toString())
                            .put(AUTHORIZER, indexOf(route.authorizer(), authorizers));
            if (route.cors() != null) {
                one.put(CORS, indexOf(route.cors(), cors));
            }
            if (route.isStreamed()) {
                one.put("streamed", true);
            }
            if (route.stickyKey() != null) {
                one.put(KEY, route.stickyKey().toString());
            }
            if (route.tenantId() != null) {
                one.put(TENANT_ID, route.tenantId().toString());
            }
        }
        json.putArray("authorizers")
                .addAll(authorizers.keySet().stream().map(SiteJson::of).toList());
        json.putArray(CORS).addAll(cors.keySet().stream().map(Cors::toJson).toList());
        return json;
    }

    private static <T> int indexOf(final T value, final Map<T, Integer> indexes) {
        indexes.putIfAbsent(value, indexes.size());
        return indexes.get(value);
    }

    /** Returns an authorizer as JSON. */
    public static ObjectNode of(final Authorizer authorizer) {
        final ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (authorizer instanceof final Authorizer.Lambda lambda) {
            json.put(TYPE, lambda.style().name())
                    .put(FUNCTION, lambda.function())
                    .put("tokenPattern", lambda.tokenPattern())
                    .put("cacheSeconds", lambda.cacheS());
            putTexts(json, "sources", lambda.sources().stream().map(Object::toString).toList());
            return json;
        }
        if (authorizer instanceof final Authorizer.Jwt jwt) {
            json.put(TYPE, jwt.kind().name())
                    .put("audiencePattern", jwt.audiencePattern())
                    .put("source", jwt.source().toString());
            jwt.issuers().forEach(json.putArray("issuers")::add);
            jwt.audiences().forEach(json.putArray("audiences")::add);
            jwt.scopes().forEach(json.putArray("scopes")::add);
            return json;
        }
        if (authorizer instanceof final Authorizer.Closed closed) {
            return json.put(TYPE, "CLOSED").put("reason", closed.reason());
        }
        return json.put(TYPE, authorizer instanceof Authorizer.Iam ? "IAM" : "NONE");
    }

    /**
     * Reads a site. One invalid route makes the whole site invalid, because its requests would
     * otherwise reach a more general route, which may be public.
     *
     * @throws IllegalArgumentException if the site is invalid.
     */
    public static Site parse(final JsonNode json) {
        final List<Authorizer> authorizers =
                json.path("authorizers").valueStream().map(SiteJson::authorizer).toList();
        final List<Cors> cors = json.path(CORS).valueStream().map(Cors::of).toList();
        final List<HttpRoute> routes =
                json.path("routes")
                        .valueStream()
                        .map(
                                one ->
                                        new HttpRoute(
                                                one.path("method").asText(),
                                                one.path("path").asText(),
                                                one.path(FUNCTION).asText(),
                                                PayloadFormat.parse(one.path("format").asText()),
                                                at(authorizers, one.path(AUTHORIZER)),
                                                one.has(CORS) ? at(cors, one.path(CORS)) : null,
                                                one.path("streamed").asBoolean(),
                                                sourceIn(one, KEY),
                                                sourceIn(one, TENANT_ID)))
                        .toList();
        final Map<String, String> variables = new HashMap<>();
        json.path("variables").forEachEntry((name, value) -> variables.put(name, value.asText()));
        return new Site(
                json.path("name").asText(),
                json.path("application").asText(),
                texts(json.path("hosts")),
                new Site.Stage(
                        json.path("stage").asText(), variables, texts(json.path("binaryTypes"))),
                routes,
                ApiKind.named(json.path(API).asText()),
                json.path(REGION).asText());
    }

    private static KeySource sourceIn(final JsonNode route, final String field) {
        return route.has(field) ? KeySource.parse(route.path(field).asText()) : null;
    }

    private static <T> T at(final List<T> values, final JsonNode index) {
        if (!index.isInt() || index.asInt() < 0 || index.asInt() >= values.size()) {
            throw new IllegalArgumentException("a route refers to a setting that the site lacks");
        }
        return values.get(index.asInt());
    }

    private static Authorizer authorizer(final JsonNode json) {
        final String type = json.path(TYPE).asText();
        return switch (type) {
            case "NONE" -> Authorizer.PUBLIC;
            case "IAM" -> Authorizer.IAM;
            case "CLOSED" -> new Authorizer.Closed(json.path("reason").asText());
            case "TOKEN", "REQUEST_V1", "REQUEST_V2", "SIMPLE" ->
                    new Authorizer.Lambda(
                            json.path(FUNCTION).asText(),
                            Authorizer.Style.valueOf(type),
                            texts(json.path("sources")).stream()
                                    .map(IdentitySource::parse)
                                    .toList(),
                            json.path("tokenPattern").asText(),
                            json.path("cacheSeconds").asInt());
            case "JWT", "COGNITO" ->
                    new Authorizer.Jwt(
                            Authorizer.Jwt.Kind.valueOf(type),
                            texts(json.path("issuers")),
                            texts(json.path("audiences")),
                            json.path("audiencePattern").asText(),
                            texts(json.path("scopes")),
                            IdentitySource.parse(json.path("source").asText()));
            default -> new Authorizer.Closed("an authorizer of a later release");
        };
    }

    static List<String> texts(final JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    static void putTexts(final ObjectNode json, final String field, final List<String> values) {
        values.forEach(one -> json.withArrayProperty(field).add(one));
    }
}
