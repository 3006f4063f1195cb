package io.berth.ops.functions;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.errors.UserError;
import io.berth.functions.FunctionDefinition;
import io.berth.functions.ImageOrigin;
import io.berth.functions.ImagePreparation;
import io.berth.functions.LambdaCatalog;
import io.berth.image.ResolvedImage;
import io.berth.image.UserImages;
import io.berth.json.Json;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.packaging.ImageConfig;
import io.berth.packaging.ImageUpload;
import io.berth.packaging.StoredImage;
import io.berth.text.PlainText;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The container image of a function, and the settings that override the image's own. */
final class ImageOptions {
    private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(2);

    @Option(
            names = "--image",
            paramLabel = "IMAGE",
            description =
                    "A container image of at most 10 GB: an OCI or Docker archive, an OCI directory, or a reference such as registry.example.com/cart:1, which is pulled with your own login.")
    private String image;

    @Option(
            names = "--entrypoint",
            paramLabel = "WORDS",
            description =
                    "Replace the image's ENTRYPOINT with words separated by spaces, or with a JSON array; '' restores it.")
    private String entryPoint;

    @Option(
            names = "--command",
            paramLabel = "WORDS",
            description =
                    "Replace the image's CMD in the same way. In AWS's base images, it is the handler.")
    private String command;

    @Option(
            names = "--workdir",
            paramLabel = "PATH",
            description = "Replace the image's WORKDIR; '' restores it.")
    private String workingDirectory;

    private long storedBytes;
    private long reportedNs;

    /** The result of the import, kept because an update may be retried. */
    private StoredImage stored;

    boolean hasImage() {
        return image != null;
    }

    boolean isGiven() {
        return Stream.of(image, entryPoint, command, workingDirectory).anyMatch(Objects::nonNull);
    }

    /** Sets the overrides that were given, and keeps the others. */
    void applyTo(final FunctionDefinition definition) {
        final ImageConfig former = ImageConfig.of(definition.former);
        Checks.check(
                workingDirectory == null
                        || workingDirectory.isEmpty()
                        || workingDirectory.startsWith("/"),
                "--workdir must be an absolute path in the image, such as /var/task");
        definition.setImageConfig(
                new ImageConfig(
                        entryPoint == null
                                ? former.entryPoint()
                                : words("--entrypoint", entryPoint.strip()),
                        command == null ? former.command() : words("--command", command.strip()),
                        Objects.toString(workingDirectory, former.workingDirectory())));
    }

    private static List<String> words(final String option, final String text) {
        final String rule =
                option
                        + " takes words without quotes, or a JSON array of strings such as '[\"sh\", \"-c\", \"exec ./app\"]'";
        if (!text.startsWith("[")) {
            Checks.check(!text.contains("\"") && !text.contains("'"), rule);
            return text.isEmpty() ? List.of() : List.of(text.split("\\s+"));
        }
        try {
            final JsonNode array =
                    Json.MAPPER
                            .reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                            .readTree(text);
            Checks.check(array.valueStream().allMatch(JsonNode::isTextual), rule);
            return ImageConfig.texts(array);
        } catch (final JsonProcessingException invalid) {
            throw new UserError(rule, invalid);
        }
    }

    /** Finds the image for the function's architecture, without reading its layers. */
    ResolvedImage resolve(final FunctionDefinition definition) {
        Checks.check(!image.isBlank(), "--image is empty: give an archive or a reference");
        final ResolvedImage resolved =
                FunctionFiles.access(
                        () ->
                                UserImages.resolve(
                                        image.strip(),
                                        definition.options.declared().architecture()));
        definition.expectImage(
                new ImageOrigin(resolved.uri(), resolved.digest()), resolved.architecture());
        return resolved;
    }

    /** Stores the image, gives it to the definition, and waits until workers have unpacked it. */
    void store(
            final ResolvedImage resolved,
            final FunctionDefinition definition,
            final Catalog catalog,
            final Output output) {
        if (stored == null || !stored.digest().equals(resolved.digest())) {
            final FunctionName name =
                    new FunctionName(definition.settings.tenant(), definition.settings.name());
            // Whatever can be refused should be refused before gigabytes are copied.
            definition.store(catalog, warning -> {});
            LambdaCatalog.of(catalog).imports.requireNone(catalog.readForList(name));
            output.tell(
                    "berth: importing %s, %s MB for %s"
                            .formatted(
                                    PlainText.printable(resolved.uri()),
                                    megabytes(resolved.bytes()),
                                    resolved.architecture()));
            reportedNs = System.nanoTime();
            stored =
                    LambdaCatalog.of(catalog)
                            .images
                            .pull(
                                    name.tenant(),
                                    (sink, known) ->
                                            resolved.store(withProgress(sink, output), known),
                                    LambdaCatalog.of(catalog).images.known(name));
            output.tell(
                    "berth: copied %s MB of new layers; waiting for workers to unpack the image"
                            .formatted(megabytes(storedBytes)));
        }
        definition.useImage(stored, resolved.uri());
        ImagePreparation.await(
                catalog, definition.store(catalog, warning -> {}), stored, output::warn);
    }

    private ImageUpload.Sink withProgress(final ImageUpload.Sink sink, final Output output) {
        return (digest, file) -> {
            sink.put(digest, file);
            storedBytes += Files.size(file);
            if (System.nanoTime() - reportedNs > PROGRESS_NS) {
                reportedNs = System.nanoTime();
                output.tell("berth: copied " + megabytes(storedBytes) + " MB so far");
            }
        };
    }

    static String megabytes(final long bytes) {
        return PlainText.number(bytes / 1e6);
    }
}
