package io.berth.templates.cloudformation;

import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Reads the resources that are parts of an API: methods, routes, stages, domains and firewalls. */
final class GatewayParts {
    private static final String V1 = "AWS::ApiGateway::";
    private static final String V2 = "AWS::ApiGatewayV2::";
    private static final String STAGE_NAME = "StageName";
    private static final int MAX_SEGMENTS = 100;

    private final Stack stack;
    private final Map<Resource, Api> apis;
    private final Map<Resource, Api> stages = new LinkedHashMap<>();
    private final Map<Resource, Authorizer> authorizers = new HashMap<>();
    private final Map<Resource, Api> used = new LinkedHashMap<>();

    GatewayParts(final Stack stack, final Map<Resource, Api> apis) {
        this.stack = stack;
        this.apis = apis;
        for (final Resource stage : stack.all(V1 + "Stage", V2 + "Stage")) {
            final Api api = apiOf(stage);
            if (api != null) {
                stages.put(stage, api);
                stack.references()
                        .define(stage.id(), needs -> stage.get(STAGE_NAME).peek().textFor(needs));
                if (!api.nameStage(stage.get(STAGE_NAME))) {
                    stage.leaveOut(
                            "a site has one stage: deploy the template again under another name");
                }
            }
        }
        for (final Resource deployment : stack.all(V1 + "Deployment")) {
            final Api api = apiOf(deployment);
            if (api != null
                    && deployment.get(STAGE_NAME).isPresent()
                    && api.nameStage(deployment.get(STAGE_NAME))) {
                stages.put(deployment, api);
            }
        }
    }

    private Api apiOf(final Resource part) {
        return apis.get(part.get(part.type().startsWith(V1) ? "RestApiId" : "ApiId").resource());
    }

    private void use(final Resource part, final Api api) {
        part.claim();
        used.put(part, api);
    }

    void readStages() {
        stages.forEach(
                (stage, api) -> {
                    if (!stage.isLeftOut()) {
                        use(stage, api);
                        stage.get(STAGE_NAME).use();
                        api.variables().putAll(stage.get("Variables").textsByKey());
                        api.variables().putAll(stage.get("StageVariables").textsByKey());
                        api.variables()
                                .putAll(
                                        stage.get("StageDescription")
                                                .get("Variables")
                                                .textsByKey());
                    }
                });
    }

    void read() {
        forEach(this::readMethod, V1 + "Method");
        forEach(this::readRoute, V2 + "Route");
        forEach(
                this::readDomain,
                V1 + "BasePathMapping",
                V1 + "BasePathMappingV2",
                V2 + "ApiMapping");
        stack.all("AWS::WAFv2::WebACLAssociation", "AWS::WAFRegional::WebACLAssociation")
                .forEach(association -> closeMentioned(association, "a web application firewall"));
        for (final Resource rule : stack.all(V2 + "RoutingRule")) {
            closeMentioned(rule, "the protection of a domain with routing rules");
        }
    }

    private void forEach(final BiConsumer<Resource, Api> reader, final String... types) {
        for (final Resource part : stack.all(types)) {
            final Api api = apiOf(part);
            if (api == null) {
                part.leaveOut("its API is left out or is not in this template");
                // It may protect a path of an API that it names in a way that is not understood.
                closeMentioned(part, "the protection of " + part.id());
            } else {
                use(part, api);
                reader.accept(part, api);
            }
        }
    }

    /** Closes the APIs that a resource refers to, directly or through a stage. */
    private void closeMentioned(final Resource resource, final String protection) {
        for (final String word : resource.properties().words()) {
            final Resource mentioned = stack.ownerOf(word);
            final Api api = stages.getOrDefault(mentioned, apis.get(mentioned));
            if (api != null) {
                api.close(protection);
            }
        }
    }

    private void readDomain(final Resource mapping, final Api api) {
        final Property name =
                mapping.get(mapping.get("DomainName").isPresent() ? "DomainName" : "DomainNameArn");
        final String host = name.peek().textOrEmpty();
        final Resource named = name.resource();
        Property written = name;
        for (final Resource domain :
                stack.all(V1 + "DomainName", V1 + "DomainNameV2", V2 + "DomainName")) {
            if (domain == named || domain.get("DomainName").peek().textOrEmpty().equals(host)) {
                use(domain, api);
                written = domain.get("DomainName");
                api.closeIf(domain.get("MutualTlsAuthentication"), "mutual TLS");
                api.closeIf(domain.get("Policy"), "a resource policy");
            }
        }
        mapping.get("Stage").accept();
        api.addHost(
                mapping.entry(),
                written,
                List.of(mapping.get("BasePath").text(""), mapping.get("ApiMappingKey").text("")));
    }

    private void readMethod(final Resource method, final Api api) {
        final Value written = api.need(method.get("HttpMethod"));
        final String verb = written.isKnown() ? written.node().text() : HttpRoute.ANY;
        final String path = pathOf(method.get("ResourceId"), api);
        if (path == null) {
            method.leaveOut("its path is not in this template");
            api.close("the protection of " + method.id() + ", whose path is not known");
            return;
        }
        final Property integration = method.get("Integration");
        final Cors preflight = Integrations.preflight(verb, integration);
        if (preflight == null) {
            addRoute(method, api, verb, path, Integrations.read(stack, api, integration));
        } else {
            List.of("AuthorizationType", "ApiKeyRequired", "MethodResponses")
                    .forEach(key -> method.get(key).accept());
            api.setCors(method.entry(), path, preflight);
        }
    }

    /** Returns the path of an {@code AWS::ApiGateway::Resource} or of the root, or null. */
    private String pathOf(final Property id, final Api api) {
        final StringBuilder path = new StringBuilder();
        Resource part = id.resource();
        for (int i = 0; part != api.resource(); i++) {
            if (part == null || !part.type().equals(V1 + "Resource") || !part.exists()) {
                return null;
            }
            if (i == MAX_SEGMENTS) {
                throw id.error(
                        "the parents of this resource form a cycle, or are more than "
                                + MAX_SEGMENTS);
            }
            use(part, api);
            part.get("RestApiId").accept();
            path.insert(0, '/' + part.get("PathPart").text());
            part = part.get("ParentId").resource();
        }
        return path.isEmpty() ? "/" : path.toString();
    }

    private void readRoute(final Resource route, final Api api) {
        Api.Backend backend = Api.Backend.none("it has no integration in this template");
        for (final String word : route.get("Target").words()) {
            final Resource integration = stack.resource(word);
            if (integration != null
                    && integration.type().equals(V2 + "Integration")
                    && integration.exists()) {
                backend = Integrations.read(stack, api, integration.properties());
                if (backend.callee().exists()) {
                    use(integration, api);
                }
            }
        }
        route.get("Target").accept();
        final String[] key = routeKey(api, route.get("RouteKey"));
        addRoute(route, api, key[0], key[1], backend);
    }

    /** Returns the method and the path of a key such as {@code GET /items} or {@code $default}. */
    static String[] routeKey(final Api api, final Property key) {
        final String[] parts =
                api.need(key).node().text(HttpRoute.DEFAULT).strip().split("\\s+", 2);
        return parts.length == 2 ? parts : new String[] {HttpRoute.ANY, parts[0]};
    }

    private void addRoute(
            final Resource route,
            final Api api,
            final String method,
            final String path,
            final Api.Backend backend) {
        Authorizer authorizer = authorizerOf(route, api);
        authorizer =
                AuthReader.both(
                        authorizer,
                        AuthReader.closedIf(route.get("ApiKeyRequired"), AuthReader.API_KEY));
        if (route.get("AuthorizationScopes").isPresent()) {
            authorizer = JwtReader.withScopes(authorizer, route.get("AuthorizationScopes"));
        }
        api.add(
                route.entry(),
                method,
                path,
                backend,
                AuthReader.both(
                        authorizer, AuthReader.closedIfUnknown(route.properties(), route.entry())));
    }

    private Authorizer authorizerOf(final Resource route, final Api api) {
        final Property id = route.get("AuthorizerId");
        final String type = route.get("AuthorizationType").text(id.isPresent() ? "CUSTOM" : "NONE");
        final Resource named = id.resource();
        if (type.equals("NONE") || type.equals("AWS_IAM")) {
            return type.equals("NONE") ? Authorizer.PUBLIC : Authorizer.IAM;
        }
        if (named == null || !named.type().endsWith("::Authorizer") || !named.exists()) {
            return new Authorizer.Closed(
                    "an authorizer of the type " + type + " that is not in this template");
        }
        use(named, api);
        final Authorizer authorizer =
                authorizers.computeIfAbsent(
                        named,
                        one -> new AuthReader(stack, api).ofGateway(one.entry(), one.properties()));
        final boolean wantsToken = type.equals("JWT") || type.equals("COGNITO_USER_POOLS");
        return type.equals("CUSTOM") || wantsToken && authorizer instanceof Authorizer.Jwt
                ? authorizer
                : AuthReader.both(authorizer, new Authorizer.Closed("the authorization " + type));
    }

    /** Leaves out the parts of an API that has not become a site. */
    void leaveOutPartsOf(final Api api) {
        used.forEach(
                (part, owner) -> {
                    if (owner == api) {
                        part.entry().leaveOut("its API is left out", false);
                    }
                });
    }
}
