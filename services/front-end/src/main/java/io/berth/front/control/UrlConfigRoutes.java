package io.berth.front.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.front.host.HostContent;
import io.berth.front.http.FunctionNames;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.url.FunctionUrl;
import io.berth.front.url.UrlDirectory;
import io.berth.front.url.UrlSettings;
import io.berth.json.Json;
import io.berth.routes.Cors;
import java.net.URL;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/** The Lambda API routes that configure function URLs. */
final class UrlConfigRoutes {
    private static final String PATH = "/2021-10-31/functions/{name}/url";
    static final String URL = "Url";
    static final String ID = "Id";
    static final String HAS_HOST = "HasHost";
    private static final String MODE = "InvokeMode";
    private static final String CORS = "Cors";
    static final String MODIFIED = "LastModifiedTime";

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
        final ObjectNode url = withNewId(settings(Input.of(request).require("AuthType")));
        catalog.change(
                name,
                function -> {
                    if (existing(function).edit().putIfAbsent(URL, url) != null) {
                        throw LambdaError.conflict(
                                "Failed to create function url config for [functionArn = "
                                        + name.arn()
                                        + "]. Error message:  FunctionUrlConfig exists for this Lambda function");
                    }
                    return Catalog.Change.NOTES;
                });
        return Response.json(201, show(request, name, url).without(MODIFIED));
    }

    static ObjectNode withNewId(final ObjectNode url) {
        return url.put(ID, UUID.randomUUID().toString().replace("-", ""))
                .put(HAS_HOST, true)
                .set("CreationTime", url.get(MODIFIED));
    }

    private Response update(final Request request) {
        final FunctionName name = nameOf(request);
        final ObjectNode settings = settings(Input.of(request));
        catalog.change(
                name,
                function -> {
                    urlOf(existing(function)).setAll(settings);
                    return Catalog.Change.NOTES;
                });
        return Response.json(200, show(request, name, urlOf(catalog.read(name))));
    }

    private Response delete(final Request request) {
        catalog.change(
                nameOf(request),
                function -> {
                    urlOf(function);
                    function.edit().remove(URL);
                    return Catalog.Change.NOTES;
                });
        return Response.empty(204);
    }

    private Response get(final Request request) {
        return Response.json(200, whole(request, catalog.read(nameOf(request))));
    }

    private Response list(final Request request) {
        final StoredFunction function = existing(catalog.read(FunctionNames.of(request)).as(null));
        return Pages.of(
                request,
                "FunctionUrlConfigs",
                function.withAliases().stream().filter(one -> one.note(URL).isObject()),
                one -> one.name().inCluster(),
                one -> whole(request, one));
    }

    /** Returns the ID and settings of the function's URL, or null if it has no URL. */
    static UrlDirectory.Entry entryOf(final StoredFunction function) {
        final JsonNode url = function.note(URL);
        return url.isObject()
                ? new UrlDirectory.Entry(
                        url.path(ID).asText(),
                        new UrlSettings(
                                url.path("AuthType").asText().equals("NONE"),
                                url.path(MODE).asText().equals("RESPONSE_STREAM"),
                                Cors.of(url.path(CORS))))
                : null;
    }

    /** Returns the function's URL as the content of its host, or null if it has no URL. */
    static HostContent hostContentOf(final StoredFunction function) {
        final UrlDirectory.Entry url = entryOf(function);
        return url == null
                ? null
                : new HostContent.OfUrl(
                        new FunctionUrl(function.name(), url.id()),
                        url.settings(),
                        isSecret(function.note(URL)));
    }

    /**
     * Returns whether a public URL is older than hosts, so that its owner counts on its random ID.
     */
    static boolean isSecret(final JsonNode url) {
        return url.path("AuthType").asText().equals("NONE") && !url.path(HAS_HOST).asBoolean();
    }

    private static ObjectNode settings(final Input input) {
        final ObjectNode url =
                Json.object()
                        .put(MODIFIED, Instant.now().toString())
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
        final ObjectNode json = show(request, function.name(), urlOf(function));
        return json.put(MODE, json.path(MODE).asText("BUFFERED"));
    }

    private static ObjectNode show(
            final Request request, final FunctionName name, final ObjectNode url) {
        return url.deepCopy()
                .put("FunctionArn", name.arn())
                .put(
                        "FunctionUrl",
                        request.baseUrl()
                                + new FunctionUrl(name, url.path(ID).asText()).path()
                                + '/')
                .remove(
                        url.path(CORS).isEmpty()
                                ? List.of(ID, HAS_HOST, CORS)
                                : List.of(ID, HAS_HOST));
    }

    private static ObjectNode urlOf(final StoredFunction function) {
        if (function.note(URL) instanceof final ObjectNode url) {
            return url;
        }
        throw StoredFunction.noResource();
    }

    private static StoredFunction existing(final StoredFunction function) {
        if (!function.exists()) {
            throw LambdaError.notFound("Function does not exist");
        }
        return function;
    }

    private static FunctionName nameOf(final Request request) {
        final FunctionName name = FunctionNames.of(request);
        Input.matching(name.qualifier(), "Qualifier", "((?!^\\d+$)^[0-9a-zA-Z-_]+$)");
        return name;
    }
}
