package io.berth.front.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.Change;
import io.berth.catalog.StoredFunction;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.Manifests;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.List;

/** The Lambda API routes for aliases and their traffic weights. */
final class AliasRoutes {
    private static final String ALL = FunctionRoutes.ONE + "/aliases";
    private static final String ONE = ALL + "/{alias}";
    private static final String NAME = "(?!^[0-9]+$)([a-zA-Z0-9-_]+)";
    private static final String VERSION = "FunctionVersion";
    private static final String ROUTING = "RoutingConfig";
    private static final String WEIGHTS = "AdditionalVersionWeights";

    private final Catalog catalog;

    AliasRoutes(final Catalog catalog) {
        this.catalog = catalog;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("POST", ALL, this::create);
        routes.addBlocking("GET", ALL, this::list);
        routes.addBlocking("GET", ONE, this::get);
        routes.addBlocking("PUT", ONE, this::update);
        routes.addBlocking("DELETE", ONE, this::delete);
    }

    private Response create(final Request request) {
        final Input input = Input.of(request).require("Name", VERSION);
        final FunctionName name =
                NameParser.of(request).withQualifier(input.text("Name", 128, NAME));
        catalog.change(
                name,
                alias -> {
                    if (alias.exists()) {
                        throw LambdaError.conflict("Alias already exists: " + name.arn());
                    }
                    return point(alias, input, Route.to(0));
                });
        return Response.json(201, show(catalog.read(Manifests.shown(catalog, name))));
    }

    private Response update(final Request request) {
        final FunctionName name = nameOf(request);
        final Input input = Input.of(request);
        catalog.change(
                name,
                alias -> {
                    if (!alias.exists()) {
                        throw LambdaError.notFound("Alias not found: " + name.arn());
                    }
                    input.checkRevision(alias);
                    return point(alias, input, alias.qualifier().route());
                });
        return get(request);
    }

    private Change point(final StoredFunction alias, final Input input, final Route before) {
        final String said = input.text(VERSION, 1_024, "(\\$LATEST|[0-9]+)");
        final int version = said == null ? before.version() : numberOf(alias, said);
        final Route route =
                input.has(ROUTING)
                        ? route(alias, version, input.object(ROUTING).object(WEIGHTS).json())
                        : new Route(version, before.secondVersion(), before.secondWeight());
        if (!route.isValid()) {
            throw version == 0
                    ? LambdaError.invalidParameter(
                                    "$LATEST is not supported for an alias pointing to more than 1 version")
                            .withoutTypeField()
                    : LambdaError.invalidParameter(
                            "Invalid function version %s. Function version %1$s is already included in routing configuration."
                                    .formatted(version));
        }
        if (version == 0 && alias.exists() && alias.qualifier().provisioned() > 0) {
            throw ConcurrencyRoutes.unpublished();
        }
        final ObjectNode notes = alias.revise();
        if (input.has("Description")) {
            notes.put("Description", input.text("Description", 256));
        }
        return new Change.SetAlias(alias.name().qualifier(), route);
    }

    private Route route(final StoredFunction alias, final int version, final JsonNode weights) {
        if (weights.isEmpty()) {
            return Route.to(version);
        }
        if (weights.size() > 1) {
            throw LambdaError.invalidParameter(
                    "Number of items in AdditionalVersionWeights cannot be greater than 1");
        }
        final String second = weights.fieldNames().next();
        final double weight =
                weights.get(second).isNumber() ? weights.get(second).asDouble() : Double.NaN;
        if (!second.matches("[0-9]+")) {
            throw badWeight(
                    second,
                    weight,
                    "keys",
                    "have length less than or equal to 1024",
                    "have length greater than or equal to 1",
                    "satisfy regular expression pattern: [0-9]+");
        }
        if (!(weight >= 0 && weight <= 1)) {
            throw badWeight(
                    second,
                    weight,
                    "value",
                    "have value less than or equal to 1.0",
                    "have value greater than or equal to 0.0",
                    "not be null");
        }
        return new Route(version, numberOf(alias, second), (int) Math.round(weight * Route.ALL));
    }

    private static LambdaError badWeight(
            final String version, final double weight, final String part, final String... rules) {
        return LambdaError.validation(
                List.of(
                        ("Value '{%s=%s}' at 'routingConfig.additionalVersionWeights' failed to satisfy constraint: "
                                        + "Map %s must satisfy constraint: [Member must %s]")
                                .formatted(
                                        version,
                                        weight,
                                        part,
                                        String.join(", Member must ", rules))));
    }

    private int numberOf(final StoredFunction function, final String version) {
        if (LambdaCatalog.of(catalog).imports.ofVersion(function.as(version)).isPresent()) {
            LambdaCatalog.of(catalog).imports.requireNone(function);
        }
        return function.as(version).qualifier().route().version();
    }

    private Response get(final Request request) {
        return Response.json(200, show(catalog.read(Manifests.shown(catalog, nameOf(request)))));
    }

    private Response delete(final Request request) {
        catalog.delete(nameOf(request));
        return Response.empty(204);
    }

    private Response list(final Request request) {
        final StoredFunction function =
                catalog.read(Manifests.shown(catalog, NameParser.of(request))).existing();
        final String version = request.query(VERSION);
        return Pages.of(
                request,
                "Aliases",
                function.versions().aliases().stream()
                        .filter(
                                one ->
                                        version == null
                                                || version.equals(
                                                        Qualifier.nameOf(one.route().version()))),
                Qualifier::name,
                one -> show(function.as(one.name())));
    }

    private static FunctionName nameOf(final Request request) {
        return NameParser.of(request)
                .withQualifier(Input.matching(request.parameter("alias"), "Name", NAME));
    }

    private static ObjectNode show(final StoredFunction alias) {
        final Route route = alias.aliasOrVersion().route();
        final ObjectNode json =
                Json.object()
                        .put("AliasArn", alias.name().arn())
                        .put("Name", alias.name().qualifier())
                        .put(VERSION, Qualifier.nameOf(route.version()))
                        .put("Description", alias.note("Description").asText())
                        .put("RevisionId", alias.revisionId());
        if (route.secondVersion() != 0) {
            json.putObject(ROUTING)
                    .putObject(WEIGHTS)
                    .put(
                            Qualifier.nameOf(route.secondVersion()),
                            (double) route.secondWeight() / Route.ALL);
        }
        return json;
    }
}
