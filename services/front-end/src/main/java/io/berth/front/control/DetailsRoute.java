package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.ImportStatus;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.StoredUrl;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.code.ImageConfig;
import io.berth.front.host.Hosts;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Describes a function for the web console. It names variables but never shows their values. */
final class DetailsRoute {
    private final Catalog catalog;
    private final Hosts hosts;

    DetailsRoute(final Catalog catalog, final Hosts hosts) {
        this.hosts = hosts;
        this.catalog = catalog;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("GET", "/page/function", this::get).forPage();
    }

    /** Lists all versions and aliases, and the settings of the version in the query. */
    private Response get(final Request request) {
        final FunctionName name =
                new FunctionName(
                        request.tenant(),
                        request.caller().region(),
                        Objects.toString(request.query("function"), ""),
                        request.query("version"));
        final StoredFunction function = catalog.readForList(name);
        final ObjectNode json = Json.object().set("settings", settings(function));
        final ArrayNode qualifiers = json.putArray("qualifiers");
        for (final Qualifier one : function.versions().qualifiers()) {
            final StoredFunction qualified =
                    function.as(one.name().equals(Qualifier.LATEST) ? null : one.name());
            final StoredUrl url = qualified.url();
            qualifiers
                    .addObject()
                    .put("name", one.name())
                    .put("isAlias", one.isAlias())
                    .put("changedAtMs", TimeUnit.NANOSECONDS.toMillis(one.changedAtNs()))
                    .put("provisioned", one.provisioned())
                    .put("description", qualified.note("Description").asText())
                    .put("urlPath", url.exists() ? url.path() : "")
                    .put(
                            "urlOfHost",
                            url.exists() ? hosts.urlOf(request, name.tenant(), url.label()) : "")
                    .put("isUrlPublic", url.isPublic())
                    .putPOJO("route", one.route());
        }
        return Response.json(200, json).header("Cache-Control", "no-store");
    }

    private ObjectNode settings(final StoredFunction function) {
        final FunctionInfo info = catalog.describe(function);
        final FunctionSettings settings = info.settings();
        final Configuration configuration = Configuration.readForList(catalog, settings);
        final ObjectNode lambda = configuration.listed(function);
        final ObjectNode json =
                Json.object()
                        .put("version", lambda.path("Version").asText())
                        .put("kind", settings.kind().name())
                        .put("description", lambda.path("Description").asText())
                        .put("runtime", lambda.path("Runtime").asText())
                        .put("handler", lambda.path("Handler").asText())
                        .put("codeBytes", configuration.codeSize())
                        .put("logFormat", lambda.at("/LoggingConfig/LogFormat").asText())
                        .put("memoryMb", settings.memoryMb())
                        .put("timeoutNs", settings.timeoutNs())
                        .put("keepAliveNs", settings.keepAliveNs())
                        .put("labels", settings.labels())
                        .put("perSandbox", info.perSandbox())
                        .put("isolatesTenantIds", lambda.has("TenancyConfig"))
                        .put("startProblem", info.startProblem());
        if (configuration.origin() != null) {
            json.putObject("image")
                    .put("uri", configuration.origin().uri())
                    .put("digest", configuration.origin().digest())
                    .put("architecture", configuration.architecture())
                    .put(
                            "status",
                            catalog.imports
                                    .of(function)
                                    .filter(any -> function.name().isLatest())
                                    .map(ImportStatus::text)
                                    .orElse(""))
                    .putPOJO(
                            "config",
                            ImageConfig.parse(lambda.at("/ImageConfigResponse/ImageConfig")));
        }
        lambda.at("/Environment/Variables")
                .fieldNames()
                .forEachRemaining(json.putArray("variables")::add);
        final ArrayNode layers = json.putArray("layers");
        lambda.path("Layers")
                .forEach(
                        layer ->
                                layers.add(
                                        layer.path("Arn").asText().replaceFirst(".*:layer:", "")));
        return json;
    }
}
