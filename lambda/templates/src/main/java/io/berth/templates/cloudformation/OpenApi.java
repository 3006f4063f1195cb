package io.berth.templates.cloudformation;

import io.berth.document.Node;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Reads the routes of an API from its definition in OpenAPI 2 or 3. */
final class OpenApi {
    private static final String EXTENSION = "x-amazon-apigateway-";
    private static final String SECURITY = "security";
    private static final List<String> METHODS =
            List.of("get", "put", "post", "delete", "options", "head", "patch");

    private final Stack stack;
    private final Api api;
    private final Property document;
    private final Function<String, Authorizer> samAuthorizers;
    private final Map<String, Authorizer> schemes = new HashMap<>();

    /** {@code samAuthorizers} returns what SAM's {@code Auth} defines under a name, or null. */
    OpenApi(
            final Stack stack,
            final Api api,
            final Property document,
            final Function<String, Authorizer> samAuthorizers) {
        this.stack = stack;
        this.api = api;
        this.document = document;
        this.samAuthorizers = samAuthorizers;
    }

    /** Returns the API's definition. One in another file is read as if it were included. */
    static Property documentOf(final Resource api) {
        final Property body = api.get(api.isSam() ? "DefinitionBody" : "Body");
        final Property location = locationOf(api);
        if (body.isPresent() || !location.isPresent()) {
            return body;
        }
        return location.asFile(
                location.isMap()
                        ? Node.text(location.position(), api.id() + ".Definition")
                        : location.selected());
    }

    static Property locationOf(final Resource api) {
        return api.get(api.isSam() ? "DefinitionUri" : "BodyS3Location");
    }

    void read() {
        if (document.isUndecided() || document.get("paths").isUndecided()) {
            api.awaitDefinition();
        }
        api.closeIf(document.get(EXTENSION + "policy"), "a resource policy");
        readEndpoint(document);
        document.get("servers").items().forEach(this::readEndpoint);
        api.addBinaryTypes(document.get(EXTENSION + "binary-media-types"));
        api.setCors(CorsSettings.ofLists(document.get(EXTENSION + "cors")));
        final Authorizer usual = usualSecurity();
        for (final Property item : document.get("paths").entries()) {
            api.closeIf(item.get("$ref"), "the security of a path with $ref");
            api.closeIf(item.get(SECURITY), "security that is set on a whole path");
            final String path = item.key().equals("/$default") ? HttpRoute.DEFAULT : item.key();
            for (final Property operation : item.entries()) {
                if (operation.key().equals(EXTENSION + "any-method")) {
                    readOperation(HttpRoute.ANY, path, operation, usual);
                } else if (METHODS.contains(operation.key().toLowerCase(Locale.ROOT))) {
                    readOperation(operation.key(), path, operation, usual);
                } else {
                    acceptIfDocumentation(operation);
                }
            }
        }
        document.entries().stream()
                .filter(one -> !one.key().equals("paths"))
                .forEach(OpenApi::acceptIfDocumentation);
    }

    private void readEndpoint(final Property owner) {
        final Property endpoint = owner.get(EXTENSION + "endpoint-configuration");
        api.closeIf(endpoint.get("vpcEndpointIds"), "a private endpoint");
        api.closeLike(
                AuthReader.closedIf(
                        endpoint.get("disableExecuteApiEndpoint"), AuthReader.DOMAIN_ONLY));
    }

    /** Returns the protection of an operation that has none of its own. */
    Authorizer usualSecurity() {
        return security(document.get(SECURITY));
    }

    private static void acceptIfDocumentation(final Property part) {
        if (!part.key().startsWith(EXTENSION)
                || part.key().endsWith("-value")
                || part.key().endsWith("export-version")) {
            part.accept();
        }
    }

    private void readOperation(
            final String method,
            final String path,
            final Property operation,
            final Authorizer usual) {
        final Property integration = operation.get(EXTENSION + "integration");
        operation.entries().forEach(OpenApi::acceptIfDocumentation);
        final Cors preflight = Integrations.preflight(method, integration);
        if (preflight != null) {
            api.setCors(operation, path, preflight);
            return;
        }
        final Property security = operation.get(SECURITY);
        Authorizer authorizer = security.selected().isAbsent() ? usual : security(security);
        final String type = operation.get(EXTENSION + "auth").get("type").text("NONE");
        if (!type.equalsIgnoreCase("NONE")) {
            authorizer =
                    AuthReader.both(
                            authorizer,
                            type.equalsIgnoreCase("AWS_IAM")
                                    ? Authorizer.IAM
                                    : new Authorizer.Closed("the authorization " + type));
        }
        api.add(
                operation,
                method,
                path,
                integration.isPresent()
                        ? Integrations.read(stack, api, resolved(integration))
                        : new Api.Backend(null, null, false),
                AuthReader.both(authorizer, AuthReader.closedIfUnknown(operation)));
    }

    /** Follows a {@code $ref} to the definition's shared integrations. */
    private Property resolved(final Property integration) {
        final String prefix = "#/components/" + EXTENSION + "integrations/";
        final String target = integration.get("$ref").text("");
        return target.startsWith(prefix)
                ? document.get("components")
                        .get(EXTENSION + "integrations")
                        .get(target.substring(prefix.length()))
                : integration;
    }

    /**
     * API Gateway requires every scheme that is listed, although OpenAPI calls them alternatives.
     */
    private Authorizer security(final Property requirements) {
        Authorizer all = requirements.isUndecided() ? AuthReader.UNDECIDED : Authorizer.PUBLIC;
        for (final Property requirement : requirements.items()) {
            if (requirement.isUndecided() || !requirement.peek().isKnown()) {
                requirement.use();
                return AuthReader.UNDECIDED;
            }
            for (final String name : requirement.selected().entries().keySet()) {
                final Authorizer scheme = schemes.computeIfAbsent(name, this::scheme);
                all =
                        AuthReader.both(
                                all,
                                requirement.has(name)
                                        ? JwtReader.withScopes(scheme, requirement.get(name))
                                        : scheme);
            }
        }
        return all;
    }

    private Authorizer scheme(final String name) {
        final Property older = document.get("securityDefinitions").get(name);
        final Property scheme =
                older.isPresent()
                        ? older
                        : document.get("components").get("securitySchemes").get(name);
        if (!scheme.isPresent()) {
            return Objects.requireNonNullElse(
                    samAuthorizers.apply(name),
                    new Authorizer.Closed("the undefined security scheme " + name));
        }
        if (scheme.has(EXTENSION + "authorizer")) {
            return new AuthReader(stack, api)
                    .ofGateway(scheme, scheme.get(EXTENSION + "authorizer"));
        }
        if (scheme.get(EXTENSION + "authtype").text("").equalsIgnoreCase("awsSigv4")) {
            return Authorizer.IAM;
        }
        return scheme.get("type").text("").equals("apiKey")
                ? AuthReader.API_KEY
                : new Authorizer.Closed("the security scheme " + name);
    }
}
