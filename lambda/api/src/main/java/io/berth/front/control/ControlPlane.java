package io.berth.front.control;

import io.berth.catalog.Catalog;
import io.berth.front.directory.FunctionDirectory;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The routes of Lambda's control plane. Connects to the cluster only on the first request. */
public final class ControlPlane {
    private final Catalog catalog;
    private final FunctionDirectory directory;
    private final Consumer<String> log;

    /** {@code log} receives a line for each warning about a deployment. */
    public ControlPlane(
            final Catalog catalog, final FunctionDirectory directory, final Consumer<String> log) {
        this.catalog = catalog;
        this.directory = directory;
        this.log = log;
    }

    public void addTo(final Routes routes, final MappingTags events, final ImageImports imports) {
        final CodeDownloads downloads = new CodeDownloads(catalog.code);
        final FunctionLists lists = new FunctionLists(catalog, directory.functions());
        new FunctionRoutes(catalog, lists, log, downloads, imports).addTo(routes);
        new AliasRoutes(catalog).addTo(routes);
        new ConcurrencyRoutes(catalog, lists).addTo(routes);
        new TagRoutes(catalog, events).addTo(routes);
        new PolicyRoutes(catalog, log).addTo(routes);
        new UrlConfigRoutes(catalog).addTo(routes);
        new RecursionRoutes(catalog, directory).addTo(routes);
        new LayerRoutes(catalog, downloads).addTo(routes);
        new LayerPolicyRoutes(catalog).addTo(routes);
        addAbsent(routes);
    }

    /** Adds routes for unsupported resources that tools query: reads find nothing, writes fail. */
    private void addAbsent(final Routes routes) {
        final String signing = "/2020-06-30/functions/{name}/code-signing-config";
        final String signers = "/2020-04-22/code-signing-configs";

        routes.addBlocking(
                "GET",
                signing,
                request ->
                        Response.json(
                                200,
                                Map.of(
                                        "FunctionName",
                                        catalog.read(NameParser.of(request))
                                                .existing()
                                                .name()
                                                .name())));
        routes.addBlocking(
                "GET",
                signers,
                request -> Response.json(200, Map.of("CodeSigningConfigs", List.of())));
        for (final String path : List.of(signing, signers)) {
            routes.add(
                            "*",
                            path + "/*",
                            request ->
                                    CompletableFuture.failedFuture(
                                            LambdaError.unsupported("Code signing")))
                    .maxBody(CodeUpload.MAX_BODY);
        }
    }
}
