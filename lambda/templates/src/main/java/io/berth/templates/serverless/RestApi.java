package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Translates the {@code http} events to a REST API. */
final class RestApi {
    private static final String ID = "ApiGatewayRestApi";
    private static final String METHOD = "AWS::ApiGateway::Method";

    private final Service service;
    private final GeneratedStack stack;
    private final Map<String, PathResource> paths = new LinkedHashMap<>();
    private final Set<String> pathIds = new HashSet<>();
    private final Map<String, Node> authorizers = new LinkedHashMap<>();
    private final Map<String, Preflight> preflights = new LinkedHashMap<>();
    private Position first;

    private record PathResource(Position position, String id, Node parent, String part) {}

    RestApi(final Service service) {
        this.service = service;
        stack = service.stack();
    }

    /** Returns the settings of an event, which may be written as {@code GET path}. */
    static Section settingsOf(final Section event, final String type) {
        final Node written = event.get(type);
        if (!written.isScalar()) {
            return event.section(type);
        }
        final String[] words =
                written.text().equals("*")
                        ? new String[] {"*", "*"}
                        : written.text().strip().split("\\s+");
        if (words.length != 2) {
            throw written.mustBe("a method and a path, such as GET /items");
        }
        return event.child(
                type, Nodes.map(written.position(), "method", words[0], "path", words[1]));
    }

    /** Returns an event's method in upper case, or throws if it has none. */
    static String methodOf(final Section http) {
        final Node written = http.get("method");
        final String method = written.text().strip().toUpperCase(Locale.ROOT).replace("*", "ANY");
        if (!method.matches("GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|ANY")) {
            throw written.mustBe("an HTTP method or ANY");
        }
        return method;
    }

    static Node uriOf(final Node arn) {
        final Position position = arn.position();
        return Nodes.join(
                position,
                "arn:aws:apigateway:",
                Nodes.ref(position, "AWS::Region"),
                ":lambda:path/2015-03-31/functions/",
                arn,
                "/invocations");
    }

    void add(final ServiceFunction function, final Section event) {
        final Section http = settingsOf(event, "http");
        final Position position = http.position();
        first = first == null ? position : first;
        final String method = methodOf(http);
        final String path = checkedPath(http.get("path"));
        final Node authorization = authorization(http);
        stack.add(
                position,
                methodId(path, method),
                METHOD,
                "RestApiId",
                Nodes.ref(position, ID),
                "ResourceId",
                resourceOf(position, path),
                "HttpMethod",
                method,
                "AuthorizationType",
                authorization.get("type"),
                "AuthorizerId",
                authorization.get("id"),
                "AuthorizationScopes",
                authorization.get("scopes"),
                "ApiKeyRequired",
                http.protection("private"),
                "Integration",
                Nodes.map(
                        position,
                        "Type",
                        integrationOf(http),
                        "IntegrationHttpMethod",
                        "POST",
                        "Uri",
                        uriOf(function.target(position)),
                        "ResponseTransferMode",
                        http.section("response").get("transferMode")));
        stack.addProperties(methodId(path, method), http.takeUnread(UnusedKeys::mayProtect));
        reportValidation(http.section("request"));
        if (Nodes.isOn(http.needed("cors"))) {
            preflights
                    .computeIfAbsent(path, any -> new Preflight(position))
                    .add(http.settings("cors"), method);
        }
    }

    private static String checkedPath(final Node written) {
        try {
            return new HttpRoute(
                            HttpRoute.ANY, '/' + written.text().strip(), "any", PayloadFormat.V1)
                    .path()
                    .substring(1);
        } catch (final IllegalArgumentException ex) {
            throw written.error(ex.getMessage());
        }
    }

    private static String integrationOf(final Section http) {
        final String byDefault = http.needed("async").bool(false) ? "AWS" : "AWS_PROXY";
        return http.needed("integration")
                .text(byDefault)
                .toUpperCase(Locale.ROOT)
                .replace('-', '_')
                .replace("LAMBDA", "AWS");
    }

    private void reportValidation(final Section request) {
        final String reason = "Berth does not validate requests, so the function must";
        request.refuse("schema", reason);
        request.refuse("schemas", reason);
        final Section parameters = request.section("parameters");
        parameters.note("paths", "a route matches only if its path parameters are present");
        for (final String place : List.of("querystrings", "headers")) {
            if (isOptional(parameters.needed(place))) {
                parameters.note(place, "none of them is required");
            } else {
                parameters.refuse(place, reason);
            }
        }
    }

    private static boolean isOptional(final Node parameters) {
        return parameters.isMap()
                && parameters.entries().values().stream()
                        .allMatch(one -> one.isScalar() && one.text().equalsIgnoreCase("false"));
    }

    private String methodId(final String path, final String method) {
        resourceOf(first, path);
        return "ApiGatewayMethod"
                + (path.isEmpty() ? "" : paths.get(path).id)
                + Service.idOfPath(method);
    }

    /** Returns the reference to a path's resource, and notes the resources that must exist. */
    private Node resourceOf(final Position position, final String path) {
        if (path.isEmpty()) {
            return Nodes.map(position, "Fn::GetAtt", List.of(ID, "RootResourceId"));
        }
        if (!paths.containsKey(path)) {
            final int slash = path.lastIndexOf('/');
            final Node parent = resourceOf(position, path.substring(0, Math.max(slash, 0)));
            String id = Service.idOfPath(path);
            while (id.isEmpty() || !pathIds.add(id)) {
                id += paths.size();
            }
            paths.put(path, new PathResource(position, id, parent, path.substring(slash + 1)));
        }
        return Nodes.ref(position, "ApiGatewayResource" + paths.get(path).id);
    }

    /** Returns the {@code type}, {@code id} and {@code scopes} of a method's authorization. */
    private Node authorization(final Section http) {
        final Node written = http.protection("authorizer");
        final Position position = written.position();
        if (written.isAbsent() || written.isScalar() && written.text().matches("(?i)false|")) {
            return Nodes.map(position, "type", "NONE");
        }
        final Section settings =
                http.child(
                        "authorizer",
                        !written.isScalar()
                                ? written
                                : Nodes.wrapped(keyOfShortForm(written.text()), written));
        final String type = settings.needed("type").text("TOKEN").toUpperCase(Locale.ROOT);
        if (type.equals("AWS_IAM")) {
            return Nodes.map(position, "type", type);
        }
        final Node arn = settings.get("arn");
        final boolean isCognito =
                type.equals("COGNITO_USER_POOLS")
                        || arn.isScalar() && arn.text().contains(":cognito-idp:");
        final Node external = settings.get("authorizerId");
        return Nodes.map(
                position,
                "type",
                isCognito ? "COGNITO_USER_POOLS" : "CUSTOM",
                "id",
                external.isAbsent()
                        ? authorizer(settings, isCognito ? "COGNITO_USER_POOLS" : type)
                        : external,
                "scopes",
                settings.protection("scopes"));
    }

    private static String keyOfShortForm(final String text) {
        if (text.equalsIgnoreCase("aws_iam")) {
            return "type";
        }
        return text.contains(":") ? "arn" : "name";
    }

    /** Returns the reference to an authorizer, or nothing if the settings name none. */
    private Node authorizer(final Section settings, final String type) {
        final Position position = settings.position();
        final Node name = settings.needed("name");
        final Node arn =
                settings.get("arn").isAbsent() && !name.isAbsent()
                        ? service.function(name).target(position)
                        : settings.get("arn");
        if (arn.isAbsent()) {
            return arn;
        }
        final Node ttl = Nodes.or(settings.get("resultTtlInSeconds"), 300);
        final boolean needsNoSource =
                type.equals("REQUEST") && ttl.isScalar() && ttl.integer() == 0;
        final boolean isCognito = type.equals("COGNITO_USER_POOLS");
        final Node known =
                Nodes.map(
                        position,
                        "RestApiId",
                        Nodes.ref(position, ID),
                        "Type",
                        type,
                        "AuthorizerUri",
                        isCognito ? null : uriOf(arn),
                        "ProviderARNs",
                        isCognito ? arn : null,
                        "IdentitySource",
                        Nodes.or(
                                settings.get("identitySource"),
                                needsNoSource ? null : "method.request.header.Authorization"),
                        "IdentityValidationExpression",
                        settings.get("identityValidationExpression"),
                        "AuthorizerResultTtlInSeconds",
                        ttl);
        if (isCognito) {
            settings.note("claims", "the function gets all claims");
        }
        final Node properties =
                Nodes.merged(known, settings.takeUnread(key -> !key.equals("scopes")));
        // Each route gets the settings that it names, even if another has the same name.
        final String base =
                Service.idOfText(Service.idOf(name.text("External"))) + "ApiGatewayAuthorizer";
        final boolean isTaken =
                authorizers.containsKey(base)
                        && !authorizers.get(base).toJson().equals(properties.toJson());
        final String id = isTaken ? base + authorizers.size() : base;
        authorizers.putIfAbsent(id, properties);
        return Nodes.ref(position, id);
    }

    /** Adds what the methods share. */
    void finish() {
        final Section provider = service.provider();
        if (first == null) {
            provider.note("apiGateway", "no function has an http event");
            provider.note("endpointType", "no function has an http event");
            return;
        }
        final Section gateway = provider.section("apiGateway");
        // Before version 3, the policy was a key of the provider.
        final Node policy =
                Nodes.or(
                        gateway.protection("resourcePolicy"),
                        provider.protection("resourcePolicy"));
        final boolean hasPolicy =
                !policy.isAbsent() && !(policy.isList() && policy.items().isEmpty());
        final Node endpoint = service.findings().needed(provider.protection("endpointType"));
        stack.add(
                first,
                ID,
                "AWS::ApiGateway::RestApi",
                "BinaryMediaTypes",
                gateway.get("binaryMediaTypes"),
                "DisableExecuteApiEndpoint",
                gateway.get("disableDefaultEndpoint"),
                "Policy",
                hasPolicy ? Nodes.wrapped("Statement", policy) : null,
                "EndpointConfiguration",
                endpoint.isAbsent()
                        ? null
                        : Nodes.map(
                                endpoint.position(),
                                "Types",
                                List.of(endpoint.text().strip().toUpperCase(Locale.ROOT))));
        stack.addProperties(
                ID,
                gateway.takeUnread(key -> UnusedKeys.mayProtect(key) && !key.startsWith("apiKey")));
        stack.add(
                first,
                "ApiGatewayDeployment",
                "AWS::ApiGateway::Deployment",
                "RestApiId",
                Nodes.ref(first, ID),
                "StageName",
                service.stage());
        gateway.refuse(
                "restApiId",
                "services cannot share an API in Berth, so these routes get a host of their own, without the shared API's settings");
        gateway.note("restApiRootResourceId", "the routes start at the root of their own host");
        gateway.note("restApiResources", "the routes start at the root of their own host");
        preflights.forEach(this::addPreflight);
        paths.values()
                .forEach(
                        path ->
                                stack.add(
                                        path.position,
                                        "ApiGatewayResource" + path.id,
                                        "AWS::ApiGateway::Resource",
                                        "RestApiId",
                                        Nodes.ref(path.position, ID),
                                        "ParentId",
                                        path.parent,
                                        "PathPart",
                                        path.part));
        authorizers.forEach(
                (id, properties) -> stack.add(id, "AWS::ApiGateway::Authorizer", properties));
    }

    private void addPreflight(final String path, final Preflight preflight) {
        final Position position = preflight.position();
        final String id = methodId(path, "OPTIONS");
        if (stack.has(id)) {
            service.findings()
                    .note(
                            Node.absent(position),
                            "cors of /" + path,
                            "a function has an OPTIONS route for this path, and answers preflight requests itself");
            return;
        }
        stack.add(
                position,
                id,
                METHOD,
                "RestApiId",
                Nodes.ref(position, ID),
                "ResourceId",
                resourceOf(position, path),
                "HttpMethod",
                "OPTIONS",
                "AuthorizationType",
                "NONE",
                "Integration",
                preflight.integration());
    }
}
