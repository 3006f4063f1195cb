package io.berth.templates.cloudformation;

import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Reads {@code AWS::Serverless::Api} or {@code AWS::Serverless::HttpApi}, and its events. */
final class SamApi {
    private static final String API_KEY = "ApiKeyRequired";
    private static final String POLICY = "ResourcePolicy";

    private final Stack stack;
    private final Api api;
    private final Property auth;
    private final Map<String, Authorizer> authorizers = new HashMap<>();
    private final OpenApi definition;
    private final Set<Api.Draft> ofEvents = new HashSet<>();

    SamApi(final Stack stack, final Api api) {
        this.stack = stack;
        this.api = api;
        this.auth = api.resource().get("Auth");
        this.definition =
                new OpenApi(stack, api, OpenApi.documentOf(api.resource()), this::defined);
    }

    void read(final List<SamEvent> events) {
        final Property properties = api.resource().properties();
        api.variables()
                .putAll(properties.get(api.isRest() ? "Variables" : "StageVariables").textsByKey());
        api.addBinaryTypes(properties.get("BinaryMediaTypes"));
        api.setCors(
                api.isRest()
                        ? CorsSettings.ofQuoted(properties.get("Cors"))
                        : CorsSettings.ofLists(properties.get("CorsConfiguration")));
        readDomain(properties.get("Domain"));
        api.closeIf(auth.get(POLICY), "a resource policy");
        auth.ignore("InvokeRole", "UsagePlan", "AddApiKeyRequiredToCorsPreflight");
        // Berth answers preflight requests before it asks an authorizer.
        auth.get("AddDefaultAuthorizerToCorsPreflight").accept();
        auth.get("EnableIamAuthorizer").accept();
        final Authorizer usual = named(auth.get("DefaultAuthorizer"), Authorizer.PUBLIC);
        final Authorizer key = AuthReader.closedIf(auth.get(API_KEY), AuthReader.API_KEY);
        definition.read();
        events.forEach(event -> readEvent(event, usual, key));
        for (final Api.Draft operation : api.drafts()) {
            if (!ofEvents.contains(operation)) {
                api.put(operation.with(AuthReader.both(ownOr(operation, usual), key)));
            }
        }
        for (final Property one : auth.get("Authorizers").entries()) {
            if (!authorizers.containsKey(one.key())) {
                one.leaveOut("no route uses it", false);
            }
        }
        api.closeLike(AuthReader.closedIfUnused(auth));
    }

    /** As in SAM, the default authorizer applies to the operations that have none. */
    private static Authorizer ownOr(final Api.Draft operation, final Authorizer usual) {
        return operation == null || operation.authorizer().equals(Authorizer.PUBLIC)
                ? usual
                : operation.authorizer();
    }

    /** Returns an operation of the definition that no event has taken yet, or null. */
    private Api.Draft operation(final Property source, final String method, final String path) {
        final Api.Draft draft = api.find(source, method, path);
        return ofEvents.contains(draft) ? null : draft;
    }

    private void readDomain(final Property domain) {
        if (domain.isPresent()) {
            api.closeIf(domain.get("MutualTlsAuthentication"), "mutual TLS");
            api.closeIf(domain.get("Policy"), "a resource policy");
            api.addHost(domain, domain.get("DomainName"), domain.get("BasePath").texts());
        }
    }

    private Authorizer named(final Property name, final Authorizer ifAbsent) {
        final Value value = name.use();
        if (!value.isKnown() || value.node().isAbsent()) {
            return value.isKnown() ? ifAbsent : AuthReader.UNDECIDED;
        }
        final String text = value.node().text();
        return Objects.requireNonNullElse(
                defined(text), new Authorizer.Closed("the undefined authorizer " + text));
    }

    private Authorizer defined(final String name) {
        final Property written = auth.get("Authorizers").get(name);
        if (written.isPresent()) {
            return authorizers.computeIfAbsent(
                    name, unused -> new AuthReader(stack, api).ofSam(written));
        }
        return switch (name) {
            case "NONE" -> Authorizer.PUBLIC;
            case "AWS_IAM" -> Authorizer.IAM;
            default -> null;
        };
    }

    private void readEvent(
            final SamEvent event, final Authorizer usual, final Authorizer usualKey) {
        final Property entry = event.entry();
        final Property properties = event.properties();
        final boolean isDefault = !api.isRest() && !properties.has("Path");
        final String path =
                isDefault ? HttpRoute.DEFAULT : api.need(properties.get("Path")).node().text();
        final Value written = api.need(properties.get("Method"));
        final String method =
                !written.isKnown() || !api.isRest() && written.node().isAbsent()
                        ? HttpRoute.ANY
                        : written.node().text();
        final Api.Backend backend =
                new Api.Backend(
                        event.callee(),
                        api.isRest()
                                ? PayloadFormat.V1
                                : Integrations.formatOf(properties.get("PayloadFormatVersion")),
                        Integrations.isStreamed(properties));
        final Api.Draft operation = operation(entry, method, path);
        final Authorizer own = authorizerOf(event, ownOr(operation, usual), usualKey);
        if (operation != null) {
            // As in SAM, the definition's own integration wins.
            api.put(
                    new Api.Draft(
                            List.of(entry, operation.sources().get(0)),
                            method,
                            operation.path(),
                            operation.backend().callee() == null ? backend : operation.backend(),
                            AuthReader.both(own, operation.authorizer())));
        } else if (OpenApi.locationOf(api.resource()).isPresent() && !api.awaitsDefinition()) {
            entry.leaveOut(
                    "SAM adds no route to a definition in DefinitionUri, which lacks this one",
                    false);
            return;
        } else {
            final Authorizer around =
                    ownOr(operation(entry, HttpRoute.ANY, path), definition.usualSecurity());
            api.add(entry, method, path, backend, AuthReader.both(own, around));
        }
        ofEvents.add(api.find(entry, method, path));
    }

    /** As in SAM, an empty list removes the scopes only of a REST API's named authorizer. */
    private Authorizer withScopes(final Authorizer authorizer, final Property own) {
        final Property scopes = own.get("AuthorizationScopes");
        return scopes.isPresent()
                        || api.isRest() && own.has("Authorizer") && scopes.selected().isList()
                ? JwtReader.withScopes(authorizer, scopes)
                : authorizer;
    }

    private Authorizer authorizerOf(
            final SamEvent event, final Authorizer usual, final Authorizer usualKey) {
        final Property own = event.properties().get("Auth");
        api.closeIf(own.get(POLICY), "a resource policy");
        own.ignore("InvokeRole");
        own.get("OverrideApiAuth").accept();
        final List<Authorizer> all = new ArrayList<>();
        all.add(withScopes(named(own.get("Authorizer"), usual), own));
        all.add(
                own.has(API_KEY)
                        ? AuthReader.closedIf(own.get(API_KEY), AuthReader.API_KEY)
                        : usualKey);
        all.add(AuthReader.closedIfUnused(own));
        all.add(AuthReader.closedIfUnknown(event.properties(), event.entry()));
        return all.stream().reduce(Authorizer.PUBLIC, AuthReader::both);
    }
}
