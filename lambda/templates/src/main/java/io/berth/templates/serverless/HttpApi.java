package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Translates the {@code httpApi} events to an HTTP API. */
final class HttpApi {
    private static final String ID = "HttpApi";

    private final Service service;
    private final GeneratedStack stack;
    private final Set<String> methods = new LinkedHashSet<>(List.of("OPTIONS"));
    private final Map<String, Boolean> authorizers = new LinkedHashMap<>();
    private Position first;

    HttpApi(final Service service) {
        this.service = service;
        stack = service.stack();
    }

    private Section settings() {
        return service.provider().section("httpApi");
    }

    void add(final ServiceFunction function, final Section event) {
        final Section http = RestApi.settingsOf(event, "httpApi");
        final Position position = http.position();
        first = first == null ? position : first;
        final String path = http.get("path").text().strip();
        final boolean isDefault = path.equals("*");
        final String method =
                isDefault && http.get("method").isAbsent() ? "ANY" : RestApi.methodOf(http);
        if (isDefault && !method.equals("ANY")) {
            throw http.get("method").error("the path '*' takes every method");
        }
        methods.addAll(ServiceCors.methodsOf(method));
        final String integration = ID + "Integration" + function.id("");
        if (!stack.has(integration)) {
            stack.add(
                    position,
                    integration,
                    "AWS::ApiGatewayV2::Integration",
                    "ApiId",
                    Nodes.ref(position, ID),
                    "IntegrationType",
                    "AWS_PROXY",
                    "IntegrationUri",
                    function.target(position),
                    "PayloadFormatVersion",
                    Nodes.or(
                            function.section().section("httpApi").get("payload"),
                            Nodes.or(settings().get("payload"), "2.0")));
        }
        final String key = isDefault ? "$default" : method + ' ' + path;
        final Node authorization = authorization(http);
        final String id =
                stack.free(ID + "Route" + (isDefault ? "Default" : Service.idOfPath(key)));
        stack.add(
                position,
                id,
                "AWS::ApiGatewayV2::Route",
                "ApiId",
                Nodes.ref(position, ID),
                "RouteKey",
                key,
                "Target",
                Nodes.join(position, "integrations/", Nodes.ref(position, integration)),
                "AuthorizationType",
                authorization.get("type"),
                "AuthorizerId",
                authorization.get("id"),
                "AuthorizationScopes",
                authorization.get("scopes"));
        stack.addProperties(id, authorization.get("unknown"));
        stack.addProperties(id, http.takeUnread(UnusedKeys::mayProtect));
    }

    /**
     * Returns the {@code type}, {@code id}, {@code scopes} and {@code unknown} keys of a route's
     * authorization.
     */
    private Node authorization(final Section http) {
        final Node written = http.protection("authorizer");
        final Position position = written.position();
        if (written.isAbsent() || written.isScalar() && written.text().matches("(?i)false|")) {
            return Nodes.map(position, "type", "NONE");
        }
        final Section own =
                http.child(
                        "authorizer",
                        written.isScalar() ? Nodes.wrapped("name", written) : written);
        final String type = own.needed("type").text("jwt");
        if (type.equalsIgnoreCase("aws_iam")) {
            return Nodes.map(position, "type", "AWS_IAM");
        }
        final Node name = own.needed("name");
        final Section defined = settings().section("authorizers");
        if (!own.get("id").isAbsent() || !defined.node().has(name.text(""))) {
            // An authorizer that is not defined in the file closes the route.
            return Nodes.map(
                    position,
                    "type",
                    type.equals("request") ? "CUSTOM" : "JWT",
                    "id",
                    own.get("id"),
                    "scopes",
                    own.get("scopes"));
        }
        final boolean isLambda =
                authorizers.computeIfAbsent(
                        name.text(),
                        any ->
                                defined.section(name.text())
                                        .needed("type")
                                        .text("jwt")
                                        .equalsIgnoreCase("request"));
        return Nodes.map(
                position,
                "type",
                isLambda ? "CUSTOM" : "JWT",
                "id",
                Nodes.ref(position, authorizerId(name.text())),
                "scopes",
                own.protection("scopes"),
                "unknown",
                // A misspelt key could be the scopes, so it must close the route.
                isLambda ? null : own.takeUnread(any -> true));
    }

    private static String authorizerId(final String name) {
        return ID + "Authorizer" + Service.idOf(name);
    }

    /** Adds what the routes share. */
    void finish() {
        if (first == null) {
            service.provider().note("httpApi", "no function has an httpApi event");
            return;
        }
        final Section settings = settings();
        stack.add(
                first,
                ID,
                "AWS::ApiGatewayV2::Api",
                "ProtocolType",
                "HTTP",
                "DisableExecuteApiEndpoint",
                settings.get("disableDefaultEndpoint"),
                "CorsConfiguration",
                ServiceCors.of(settings, ServiceCors.API_HEADERS, List.copyOf(methods)));
        stack.add(
                first,
                ID + "Stage",
                "AWS::ApiGatewayV2::Stage",
                "ApiId",
                Nodes.ref(first, ID),
                "StageName",
                "$default");
        settings.refuse(
                "id",
                "services cannot share an API in Berth, so these routes get a host of their own, without the shared API's settings");
        settings.note("name", "a site is named after its application");
        final Section defined = settings.section("authorizers");
        authorizers.forEach(
                (name, isLambda) -> addAuthorizer(name, defined.section(name), isLambda));
        defined.keys().forEach(name -> defined.noteIfUnread(name, "no route uses this authorizer"));
    }

    private void addAuthorizer(
            final String name, final Section authorizer, final boolean isLambda) {
        final Position position = authorizer.position();
        authorizer.note("name", "Berth does not store this label");
        if (!isLambda) {
            stack.add(
                    position,
                    authorizerId(name),
                    "AWS::ApiGatewayV2::Authorizer",
                    "ApiId",
                    Nodes.ref(position, ID),
                    "AuthorizerType",
                    "JWT",
                    "IdentitySource",
                    Nodes.oneOrMany(authorizer.get("identitySource")),
                    "JwtConfiguration",
                    Nodes.map(
                            position,
                            "Issuer",
                            authorizer.get("issuerUrl"),
                            "Audience",
                            authorizer.get("audience")));
            stack.addProperties(authorizerId(name), authorizer.takeUnread(any -> true));
            return;
        }
        final Node key = authorizer.needed("functionName");
        final Node arn =
                key.isAbsent()
                        ? authorizer.get("functionArn")
                        : service.function(key).target(position);
        stack.add(
                position,
                authorizerId(name),
                "AWS::ApiGatewayV2::Authorizer",
                "ApiId",
                Nodes.ref(position, ID),
                "AuthorizerType",
                "REQUEST",
                "AuthorizerUri",
                arn.isAbsent() ? null : RestApi.uriOf(arn),
                "IdentitySource",
                Nodes.oneOrMany(authorizer.get("identitySource")),
                "EnableSimpleResponses",
                authorizer.get("enableSimpleResponses"),
                "AuthorizerResultTtlInSeconds",
                authorizer.get("resultTtlInSeconds"),
                "AuthorizerPayloadFormatVersion",
                Nodes.or(authorizer.get("payloadVersion"), "2.0"));
        stack.addProperties(authorizerId(name), authorizer.takeUnread(any -> true));
    }
}
