package io.berth.front.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.FunctionFiles;
import io.berth.front.http.LambdaError;
import io.berth.functions.DeclaredOptions;
import io.berth.functions.ImportStatus;
import io.berth.packaging.ImageConfig;
import io.berth.wire.Qualifier;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads and writes the fields of Lambda's API that only image functions have. */
final class ImageFields {
    static final String URI = "ImageUri";

    private static final int MAX_WORDS = 1_500;

    private ImageFields() {}

    /** Returns the image that the request object {@code code} names, or null if it names none. */
    static String uri(final Input code, final CodeUpload upload) {
        if (!code.isSet(URI)) {
            return null;
        }
        if (upload.hasZip() || code.isSet("S3Bucket") || code.isSet("S3Key")) {
            throw LambdaError.invalidParameter(
                    "Please do not provide other FunctionCode parameters when providing an ImageUri.");
        }
        code.refuse("SourceKMSKeyArn");
        return code.text(URI, 1_024).strip();
    }

    /** Like {@link #uri}, for a whole request of CreateFunction. */
    static String uriOfNew(final Input input, final CodeUpload upload) {
        final boolean isImage = "Image".equals(input.choice("PackageType", "Zip", "Image"));
        final String uri = uri(input.object("Code"), upload);
        if (isImage != (uri != null)) {
            throw LambdaError.invalidParameter(
                    isImage
                            ? "Please provide ImageUri when the PackageType is Image."
                            : "Please set PackageType to Image when providing an ImageUri.");
        }
        if (isImage) {
            refuseZipFields(input);
        }
        return uri;
    }

    static void refuseZipFields(final Input input) {
        if (Stream.of("Handler", "Runtime", "Layers").anyMatch(input::isSet)) {
            throw LambdaError.invalidParameter(
                    "Please don't provide Handler or Runtime or Layer when the intended function PackageType is Image.");
        }
    }

    static ImageConfig config(final Input config) {
        return FunctionFiles.access(
                () ->
                        new ImageConfig(
                                config.list("EntryPoint", MAX_WORDS),
                                config.list("Command", MAX_WORDS),
                                Objects.toString(config.text("WorkingDirectory", 1_000), "")));
    }

    /** Turns a configuration with the manifest's fields into that of an image function. */
    static void show(final ObjectNode configuration) {
        final JsonNode config = configuration.put("PackageType", "Image").remove(ImageConfig.FIELD);
        if (config != null) {
            configuration.putObject("ImageConfigResponse").set(ImageConfig.FIELD, config);
        }
    }

    /** Turns the configuration of {@code $LATEST} into the one that an import is to deploy. */
    static ObjectNode showPlanned(final ObjectNode configuration, final ImportStatus status) {
        configuration.putArray(DeclaredOptions.ARCHITECTURES).add(status.architecture());
        if (status.version() > 0) {
            configuration
                    .put("Version", Qualifier.nameOf(status.version()))
                    .put(
                            "FunctionArn",
                            configuration.path("FunctionArn").asText() + ':' + status.version());
        }
        return configuration.put("CodeSha256", status.digest()).put("CodeSize", 0);
    }

    /** {@code isFirst} says that the function or version has no image to run meanwhile. */
    static ObjectNode showState(
            final ObjectNode configuration, final ImportStatus status, final boolean isFirst) {
        if (isFirst) {
            showState(configuration, "State", "Pending", status);
        }
        showState(configuration, "LastUpdateStatus", "InProgress", status);
        return configuration;
    }

    private static void showState(
            final ObjectNode configuration,
            final String field,
            final String running,
            final ImportStatus status) {
        configuration
                .put(field, status.isRunning() ? running : "Failed")
                .put(
                        field + "Reason",
                        status.isRunning() ? "The image is being imported." : status.reason())
                .put(field + "ReasonCode", status.isRunning() ? "Creating" : status.code());
    }
}
