package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction;
import io.berth.client.FunctionSettings;
import io.berth.front.page.DetailsRoute;
import io.berth.functions.ImportStatus;
import io.berth.functions.LambdaCatalog;
import io.berth.packaging.ImageConfig;

/** Describes a function's code for the web console, without the values of its variables. */
public final class CodeDetails implements DetailsRoute.Code {
    private final Catalog catalog;

    public CodeDetails(final Catalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public void describe(
            final StoredFunction function, final FunctionSettings settings, final ObjectNode json) {
        final Configuration configuration = Configuration.readForList(catalog, settings);
        final ObjectNode lambda = configuration.listed(function);
        json.put("description", lambda.path("Description").asText())
                .put("runtime", lambda.path("Runtime").asText())
                .put("handler", lambda.path("Handler").asText())
                .put("codeBytes", configuration.codeSize())
                .put("logFormat", lambda.at("/LoggingConfig/LogFormat").asText())
                .put("isolatesTenantIds", lambda.has("TenancyConfig"));
        if (configuration.origin() != null) {
            json.putObject("image")
                    .put("uri", configuration.origin().uri())
                    .put("digest", configuration.origin().digest())
                    .put("architecture", configuration.architecture())
                    .put(
                            "status",
                            LambdaCatalog.of(catalog)
                                    .imports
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
    }
}
