package io.berth.front.control;

import static io.berth.catalog.StoredUrl.CORS;
import static io.berth.catalog.StoredUrl.MODE;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.StoredUrl;
import io.berth.catalog.TenantIsolationMode;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.functions.Manifests;
import io.berth.json.Json;
import java.util.List;

/** The Lambda API routes that configure function URLs. */
final class UrlConfigRoutes {
    private static final String PATH = "/2021-10-31/functions/{name}/url";

    private final Catalog catalog;

    UrlConfigRoutes(final Catalog catalog) {
        this.catalog = catalog;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("POST", PATH, this::create);
        routes.addBlocking("GET", PATH, this::get);
        routes.addBlocking("PUT", PATH, this::update);
        routes.addBlocking("DELETE", PATH, this::delete);
        routes.addBlocking("GET", PATH + "s", this::list);
    }

    private Response create(final Request request) {
        final FunctionName name = nameOf(request);
        final ObjectNode settings = settings(Input.of(request).require("AuthType"));
        catalog.edit(
                name,
                function -> {
                    if (existing(function).url().exists()) {
                        throw LambdaError.conflict(
                                "Failed to create function url config for [functionArn = "
                                        + name.arn()
                                        + "]. Error message:  FunctionUrlConfig exists for this Lambda function");
                    }
                    catalog.tenantIsolation.requireOff(name, TenantIsolationMode.URL);
                    apply(settings, function.url());
                });
        return Response.json(
                201,
                show(request, catalog.read(Manifests.shown(catalog, name)))
                        .without(StoredUrl.MODIFIED));
    }

    private Response update(final Request request) {
        final FunctionName name = nameOf(request);
        final ObjectNode settings = settings(Input.of(request));
        catalog.edit(name, function -> apply(settings, urlOf(existing(function))));
        return Response.json(200, show(request, catalog.read(Manifests.shown(catalog, name))));
    }

    /** As in Lambda, the auth type NONE alone opens no URL. One that is open stays so. */
    private static void apply(final ObjectNode settings, final StoredUrl url) {
        final boolean wasPublic = url.isPublic();
        url.edit().setAll(settings);
        if (!wasPublic) {
            url.requirePermission();
        }
    }

    private Response delete(final Request request) {
        catalog.edit(nameOf(request), function -> urlOf(function).delete());
        return Response.empty(204);
    }

    private Response get(final Request request) {
        return Response.json(
                200, whole(request, catalog.read(Manifests.shown(catalog, nameOf(request)))));
    }

    private Response list(final Request request) {
        final StoredFunction function =
                existing(catalog.read(Manifests.shown(catalog, NameParser.of(request))).as(null));
        return Pages.of(
                request,
                "FunctionUrlConfigs",
                function.withAliases().stream().filter(one -> one.url().exists()),
                one -> one.name().inCluster(),
                one -> whole(request, one));
    }

    private static ObjectNode settings(final Input input) {
        final ObjectNode url =
                Json.object()
                        .put("AuthType", input.choice("AuthType", "NONE", "AWS_IAM"))
                        .put(MODE, input.choice(MODE, "RESPONSE_STREAM", "BUFFERED"));
        if (input.has(CORS)) {
            final Input said = input.object(CORS);
            final ObjectNode cors = url.putObject(CORS);
            for (final String list :
                    List.of("AllowHeaders", "AllowMethods", "AllowOrigins", "ExposeHeaders")) {
                said.list(list, 100)
                        .forEach(
                                one ->
                                        cors.withArrayProperty(list)
                                                .add(
                                                        Input.matching(
                                                                one, list, "[!-~][ -~]{0,252}")));
            }
            if (said.has("AllowCredentials")) {
                cors.put("AllowCredentials", said.isTrue("AllowCredentials"));
            }
            cors.put("MaxAge", said.number("MaxAge", 0, 86_400)).removeNulls();
        }
        return url.removeNulls();
    }

    private static ObjectNode whole(final Request request, final StoredFunction function) {
        final ObjectNode json = show(request, function);
        return json.put(MODE, json.path(MODE).asText("BUFFERED"));
    }

    private static ObjectNode show(final Request request, final StoredFunction function) {
        final ObjectNode json = urlOf(function).fields().put("FunctionArn", function.name().arn());
        json.put("FunctionUrl", request.baseUrl() + function.url().path());
        return json.path(CORS).isEmpty() ? json.without(CORS) : json;
    }

    private static StoredUrl urlOf(final StoredFunction function) {
        if (!function.url().exists()) {
            throw Input.noResource();
        }
        return function.url();
    }

    private static StoredFunction existing(final StoredFunction function) {
        if (!function.exists()) {
            throw LambdaError.notFound("Function does not exist");
        }
        return function;
    }

    private static FunctionName nameOf(final Request request) {
        final FunctionName name = NameParser.of(request);
        Input.matching(name.qualifier(), "Qualifier", "((?!^\\d+$)^[0-9a-zA-Z-_]+$)");
        return name;
    }
}
