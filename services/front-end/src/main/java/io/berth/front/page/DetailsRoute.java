package io.berth.front.page;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.StoredUrl;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.front.host.Hosts;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Describes a function for the web console. It names variables but never shows their values. */
public final class DetailsRoute {
    /** Adds what is known of a function's code to its settings. It may block. */
    public interface Code {
        void describe(StoredFunction function, FunctionSettings settings, ObjectNode json);
    }

    private final Catalog catalog;
    private final Hosts hosts;
    private final Code code;

    public DetailsRoute(final Catalog catalog, final Hosts hosts, final Code code) {
        this.catalog = catalog;
        this.hosts = hosts;
        this.code = code;
    }

    public void addTo(final Routes routes) {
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
        final int version = function.qualifier().route().version();
        final ObjectNode json =
                Json.object()
                        .put("version", Qualifier.nameOf(version))
                        .put("kind", settings.kind().name())
                        .put(
                                "description",
                                function.as(Qualifier.nameOf(version)).note("Description").asText())
                        .put("memoryMb", settings.memoryMb())
                        .put("timeoutNs", settings.timeoutNs())
                        .put("keepAliveNs", settings.keepAliveNs())
                        .put("labels", settings.labels())
                        .put("perSandbox", info.perSandbox())
                        .put("startProblem", info.startProblem());
        json.putArray("variables");
        json.putArray("layers");
        code.describe(function, settings, json);
        return json;
    }
}
