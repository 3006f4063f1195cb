package io.berth.templates.cloudformation;

import io.berth.aws.Arn;
import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.routes.Authorizer;
import io.berth.routes.HostNames;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns each REST API and HTTP API of the template into a site. */
final class Apis {
    static final String SAM_REST = "AWS::Serverless::Api";
    static final String REST = "AWS::ApiGateway::RestApi";

    private static final String SAM_HTTP = "AWS::Serverless::HttpApi";
    private static final String HTTP = "AWS::ApiGatewayV2::Api";
    private static final Pattern ENDPOINT =
            Pattern.compile(
                    "(https://)?(?<![a-z0-9-])([a-z0-9-]{1,63}+)\\.execute-api\\.[\\w-]{1,64}\\.amazonaws\\.com(/[\\w$-]{1,128}+)?");

    private final Stack stack;
    private final Map<Resource, Api> apis = new LinkedHashMap<>();
    private final Map<String, Api> byLabel = new HashMap<>();
    private final Map<Resource, List<SamEvent>> events = new HashMap<>();
    private final GatewayParts parts;

    Apis(final Stack stack, final List<SamEvent> routeEvents) {
        this.stack = stack;
        routeEvents.forEach(
                event ->
                        events.computeIfAbsent(resourceOf(event), unused -> new ArrayList<>())
                                .add(event));
        for (final Resource resource : stack.all(SAM_REST, SAM_HTTP, REST, HTTP)) {
            if (resource.get("ProtocolType").text("").equalsIgnoreCase("WEBSOCKET")) {
                resource.leaveOut("Berth does not serve WebSocket APIs");
            } else {
                add(resource);
            }
        }
        parts = new GatewayParts(stack, apis);
        stack.rewriteTextWith(this::withSiteUrls);
    }

    /** Returns the API that an event names, or else the one that SAM implies. Null if unknown. */
    private Resource resourceOf(final SamEvent event) {
        final boolean isRest = event.type().equals("Api");
        final String implicit = isRest ? "ServerlessRestApi" : "ServerlessHttpApi";
        final Property id = event.properties().get(isRest ? "RestApiId" : "ApiId");
        id.accept();
        if (id.isPresent() && !implicit.equals(Property.nameIn(id.selected()))) {
            final Resource named = id.resource();
            if (named != null && named.type().equals(isRest ? REST : HTTP)) {
                event.entry()
                        .leaveOut(
                                "SAM adds no route to an "
                                        + named.type()
                                        + ", whose own resources define its routes",
                                false);
                return null;
            }
            if (named == null && id.peek().isKnown()
                    || named != null && !named.type().equals(isRest ? SAM_REST : SAM_HTTP)) {
                throw id.error(
                        id.key()
                                + " must refer to an "
                                + (isRest ? SAM_REST : SAM_HTTP)
                                + " in this template");
            }
            return named;
        }
        final Position position = event.entry().position();
        return stack.resource(implicit) != null
                ? stack.resource(implicit)
                : stack.add(
                        implicit,
                        Node.map(
                                position,
                                Map.of("Type", Node.text(position, isRest ? SAM_REST : SAM_HTTP))));
    }

    private void add(final Resource resource) {
        final String label =
                HostNames.labelOf(
                        apis.isEmpty() ? stack.name() : stack.name() + '-' + resource.id());
        final Api api = new Api(resource, label);
        if (byLabel.put(label, api) != null) {
            throw resource.entry()
                    .error("another API also has the host name " + label + ": rename one");
        }
        apis.put(resource, api);
        final String id = resource.id();
        define(api, id, () -> label);
        define(api, id + (api.isRest() ? ".RestApiId" : ".ApiId"), () -> label);
        define(
                api,
                id + ".ApiEndpoint",
                () -> "https://" + label + ".execute-api." + stack.region() + ".amazonaws.com");
        if (resource.isSam()) {
            final Property stage = resource.get("StageName");
            api.nameStage(stage);
            define(api, id + ".Stage", api::stage);
            define(
                    api,
                    id + (stage.selected().isScalar() ? stage.selected().text() : "") + "Stage",
                    api::stage);
            define(api, id + (api.isRest() ? "ProdStage" : "ApiGatewayDefaultStage"), api::stage);
        }
    }

    private void define(final Api api, final String name, final Supplier<String> value) {
        if (name.equals(api.resource().id()) || stack.resource(name) == null) {
            stack.references()
                    .define(name, needs -> api.resource().isLeftOut() ? null : value.get());
        }
    }

    /** Replaces each URL of an API in AWS, with its stage, by that of its site. */
    private String withSiteUrls(final String text) {
        if (!text.contains(".execute-api.")) {
            return text;
        }
        return ENDPOINT.matcher(text)
                .replaceAll(
                        match -> {
                            final Api api = byLabel.get(match.group(2));
                            if (api == null) {
                                return Matcher.quoteReplacement(match.group());
                            }
                            final String url =
                                    stack.inputs()
                                            .addresses()
                                            .urlOfHost(api.label())
                                            .replaceFirst("/$", "");
                            final String segment = Objects.toString(match.group(3), "");
                            return Matcher.quoteReplacement(
                                    (match.group(1) == null
                                                    ? url.replaceFirst("^\\w+://", "")
                                                    : url)
                                            + (segment.equals('/' + api.stage()) ? "" : segment));
                        });
    }

    List<Site> read() {
        parts.readStages();
        apis.values().forEach(this::readApi);
        parts.read();
        events.forEach(
                (resource, ofResource) -> {
                    if (!apis.containsKey(resource)) {
                        ofResource.forEach(
                                event ->
                                        event.entry()
                                                .leaveOut(
                                                        "its API is left out or is not in this template",
                                                        true));
                    }
                });
        final List<Site> sites = new ArrayList<>();
        for (final Api api : apis.values()) {
            final Site site = api.toSite(stack.name(), regionOf(api));
            if (site != null) {
                sites.add(site);
            } else if (api.awaitsDefinition()) {
                api.resource()
                        .entry()
                        .note("its routes are not known until its definition is given", false);
            } else {
                api.resource()
                        .leaveOut(
                                "none of its routes calls a deployed function through a proxy integration");
                parts.leaveOutPartsOf(api);
            }
        }
        return sites;
    }

    private String regionOf(final Api api) {
        if (Arn.isRegion(stack.region())) {
            return stack.region();
        }
        api.resource()
                .entry()
                .note(
                        "its ARNs have the region %s, because '%s' is not a region: pass --region"
                                .formatted(Arn.DEFAULT_REGION, stack.region()),
                        false);
        return Arn.DEFAULT_REGION;
    }

    private void readApi(final Api api) {
        final Resource resource = api.resource();
        resource.claim();
        closeIfPrivate(api, resource.get("EndpointConfiguration"));
        api.closeIf(resource.get("Policy"), "a resource policy");
        api.closeLike(
                AuthReader.closedIf(
                        resource.get("DisableExecuteApiEndpoint"), AuthReader.DOMAIN_ONLY));
        if (resource.isSam()) {
            new SamApi(stack, api).read(events.getOrDefault(resource, List.of()));
        } else {
            readGatewayApi(api, resource.properties());
        }
        api.stage(); // Uses the name now, so that it does not count as unknown.
        api.closeLike(AuthReader.closedIfUnknown(resource.properties(), resource.entry()));
    }

    /** The IDs of a private API's endpoints are not asked for, but an unknown type is. */
    private static void closeIfPrivate(final Api api, final Property endpoint) {
        final Value value = endpoint.peek();
        final String text = value.node().toString();
        if (text.toUpperCase(Locale.ROOT).contains("\"PRIVATE\"")) {
            api.closeIf(endpoint, "a private endpoint");
        } else if (!value.isKnown()) {
            endpoint.use();
            api.closeLike(AuthReader.UNDECIDED);
        }
    }

    private void readGatewayApi(final Api api, final Property properties) {
        api.addBinaryTypes(properties.get("BinaryMediaTypes"));
        api.setCors(CorsSettings.ofLists(properties.get("CorsConfiguration")));
        properties.get("RouteSelectionExpression").accept();
        if (properties
                .get("Parameters")
                .get("endpointConfigurationTypes")
                .text("")
                .contains("PRIVATE")) {
            api.close("a private endpoint");
        }
        new OpenApi(stack, api, OpenApi.documentOf(api.resource()), name -> null).read();
        if (properties.has("Target")) {
            final String[] key = GatewayParts.routeKey(api, properties.get("RouteKey"));
            final Property target = properties.get("Target");
            api.add(
                    target,
                    key[0],
                    key[1],
                    new Api.Backend(Callee.of(stack, target), PayloadFormat.V2, false),
                    Authorizer.PUBLIC);
        }
    }
}
