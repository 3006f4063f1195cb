package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.code.BadCode;
import io.berth.front.http.LambdaError;
import io.berth.functions.LambdaCatalog;
import io.berth.manifest.Layer;
import io.berth.packaging.LayerName;
import java.util.List;

/** The field {@code Layers} of a function's configuration, and the ARNs of layer versions. */
final class FunctionLayers {
    /** The pattern exactly as Lambda's API defines it, because error messages quote it. */
    static final String VERSION_ARN =
            "(arn:(aws[a-zA-Z-]*)?:lambda:(eusc-)?[a-z]{2}((-gov)|(-iso([a-z]?)))?-[a-z]+-\\d{1}:\\d{12}:"
                    + "layer:[a-zA-Z0-9-_]+:[0-9]+)|(arn:[a-zA-Z0-9-]+:lambda:::awslayer:[a-zA-Z0-9-_]+)";

    private static final String FIELD = "Layers";
    private static final String SHORT_FORM = "[a-zA-Z0-9_-]+:[0-9]+";
    private static final int LONGEST_ARN = 2_048;

    private FunctionLayers() {}

    /**
     * Resolves the request's {@code Layers}. Besides ARNs, it accepts {@code NAME:VERSION}.
     *
     * @param current the function's layers, which stay usable after their deletion.
     */
    static List<Layer> resolve(
            final Catalog catalog,
            final FunctionName function,
            final Input input,
            final List<Layer> current) {
        final List<String> names = input.list(FIELD, Integer.MAX_VALUE);
        if (!names.stream().allMatch(name -> isVersion(name, function.region()))) {
            throw Input.invalid(
                    names,
                    FIELD,
                    ("satisfy constraint: [Member must have length less than or equal to %d, Member must have length greater"
                                    + " than or equal to 1, Member must satisfy regular expression pattern: %s, Member must not be null]")
                            .formatted(LONGEST_ARN, VERSION_ARN));
        }
        for (final String name : names) {
            final String region = parse(name).region();
            if (region != null && !region.equals(function.region())) {
                throw LambdaError.invalidParameter(
                        "Layers are not in the same region as the function. Layers are expected to be in region "
                                + function.region()
                                + ".");
            }
        }
        return LambdaCatalog.of(catalog)
                .layers(layers -> layers.resolve(function.tenant(), names, current));
    }

    /** Whether the text names a version. Berth's own ARNs may have a region such as "local". */
    static boolean isVersion(final String text, final String ownRegion) {
        final String usual =
                text.replace(":lambda:" + ownRegion + ':', ":lambda:" + Arn.DEFAULT_REGION + ':');
        return text.length() <= LONGEST_ARN
                && (text.matches(SHORT_FORM) || usual.matches(VERSION_ARN));
    }

    /** Adds {@code Layers} to a configuration, unless the function has none. */
    static void addTo(
            final ObjectNode configuration, final String region, final List<Layer> layers) {
        if (!layers.isEmpty()) {
            final ArrayNode list = configuration.putArray(FIELD);
            for (final Layer layer : layers) {
                list.addObject()
                        .put("Arn", arnOf(region, layer))
                        .put("CodeSize", layer.archiveBytes());
            }
        }
    }

    static String arnOf(final String region, final Layer layer) {
        return new LayerName(region, layer.name(), layer.version()).toString();
    }

    /** Parses a name, a name with a version, or an ARN. */
    static LayerName parse(final String text) {
        try {
            return LayerName.parse(text);
        } catch (final LayerName.Foreign foreign) {
            throw LambdaError.denied(foreign.getMessage());
        } catch (final BadCode malformed) {
            throw LambdaError.invalidParameter(malformed.getMessage());
        }
    }
}
