package io.berth.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.BadCode;
import io.berth.code.RuntimeLabels;
import io.berth.packaging.ImageConfig;
import io.berth.packaging.StoredImage;
import io.berth.storage.Sha256;
import io.berth.text.PlainText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows an index to the manifest for one architecture, and checks all but the layers' content.
 */
final class ImageResolver {
    private static final int MAX_INDEXES = 4;

    /** Leaves room for the digests of the largest image in its stored description. */
    private static final int MAX_SETTINGS_BYTES = 64 << 10;

    private static final Map<String, String> ARCHITECTURES =
            Map.of("linux/amd64", RuntimeLabels.X86, "linux/arm64", RuntimeLabels.ARM);
    private static final Pattern LAYER_TYPE =
            Pattern.compile(
                    "application/vnd\\.(oci\\.image\\.layer\\.v1|docker\\.image\\.rootfs\\.diff)\\.tar([+.](gzip|zstd))?");

    private final BlobSource source;
    private final String uri;

    /** The acceptable platforms, the preferred one first. */
    private final List<String> platforms;

    ImageResolver(final BlobSource source, final String uri, final String architecture) {
        this.source = source;
        this.uri = uri;
        platforms =
                ARCHITECTURES.keySet().stream()
                        .filter(
                                one ->
                                        architecture.isEmpty()
                                                || ARCHITECTURES.get(one).equals(architecture))
                        .sorted()
                        .toList();
        if (platforms.isEmpty()) {
            throw new BadCode("the architecture of an image must be x86_64 or arm64");
        }
    }

    /** Resolves an index or a manifest. */
    ResolvedImage resolve(final byte[] root) throws IOException {
        byte[] document = root;
        for (int depth = 0; depth <= MAX_INDEXES; depth++) {
            final JsonNode json = ImageDocuments.parse(document);
            if (!json.has("manifests")) {
                return ofManifest(Sha256.of(document), json);
            }
            final Blob chosen = choose(json.path("manifests"));
            document = ImageDocuments.read(source.openManifest(chosen), chosen.digest());
        }
        throw ImageDocuments.damaged("its indexes are nested too deeply");
    }

    /**
     * Returns whether an index's entry is an image, as opposed to an attestation or a signature.
     */
    static boolean isImage(final JsonNode entry) {
        return !entry.at("/platform/os").asText().equals("unknown")
                && !entry.path("annotations").has("io.containerd.manifest.subject")
                && entry.path("artifactType")
                        .asText("")
                        .matches("|.*\\.(image\\.config|container\\.image)\\.v1\\+json");
    }

    private Blob choose(final JsonNode entries) throws IOException {
        final Map<String, Blob> offered = new LinkedHashMap<>();
        for (final JsonNode entry : entries) {
            // 'docker save' lists all platforms of an image, even those that it has not pulled.
            if (isImage(entry) && !source.lacks(Blob.of(entry))) {
                offered.putIfAbsent(
                        entry.hasNonNull("platform") ? platformOf(entry.path("platform")) : "",
                        Blob.of(entry));
            }
        }
        if (offered.isEmpty()) {
            throw ImageDocuments.damaged("it has no manifest");
        }
        return Stream.concat(platforms.stream(), Stream.of(""))
                .map(offered::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> wrongPlatform(String.join(", ", offered.keySet())));
    }

    private static String platformOf(final JsonNode json) {
        return json.path("os").asText() + "/" + json.path("architecture").asText();
    }

    private IOException wrongPlatform(final String found) {
        return new IOException(
                "it is built for %.200s, but the function needs %s: build it with --platform %s%s"
                        .formatted(
                                PlainText.printable(found),
                                String.join(" or ", platforms),
                                platforms.get(0),
                                ARCHITECTURES.containsKey(found)
                                        ? ", or set the function's architecture to "
                                                + ARCHITECTURES.get(found)
                                        : ""));
    }

    private ResolvedImage ofManifest(final String digest, final JsonNode manifest)
            throws IOException {
        if (manifest.path("schemaVersion").asInt() != 2 || !manifest.has("config")) {
            throw ImageDocuments.damaged("its manifest is neither OCI nor Docker schema 2");
        }
        final List<Blob> layers = new ArrayList<>();
        for (final JsonNode layer : manifest.path("layers")) {
            layers.add(Blob.of(layer));
        }
        final Blob config = Blob.of(manifest.path("config"));
        final ResolvedImage image =
                of(
                        digest,
                        ImageDocuments.parse(
                                ImageDocuments.read(source.open(config), config.digest())),
                        layers);
        for (final JsonNode layer : manifest.path("layers")) {
            final String type = layer.path("mediaType").asText();
            if (!LAYER_TYPE.matcher(type).matches()) {
                throw new IOException(
                        "a layer has the type '%.100s': use an image whose layers are unencrypted tar archives within the image"
                                .formatted(type));
            }
        }
        return image;
    }

    ResolvedImage of(final String digest, final JsonNode configuration, final List<Blob> layers)
            throws IOException {
        if (!configuration.has("os")) {
            throw ImageDocuments.damaged("it lacks the configuration of a container image");
        }
        final String platform = platformOf(configuration);
        if (!platforms.contains(platform)) {
            throw wrongPlatform(platform);
        }
        checkLayers(layers);
        final JsonNode settings = configuration.path("config");
        final StoredImage description =
                new StoredImage(
                        digest,
                        ARCHITECTURES.get(platform),
                        new ImageConfig(
                                ImageConfig.texts(settings.path("Entrypoint")),
                                ImageConfig.texts(settings.path("Cmd")),
                                settings.path("WorkingDir").asText("")),
                        ImageConfig.texts(settings.path("Env")).stream()
                                .filter(
                                        variable ->
                                                variable.indexOf('=') > 0
                                                        && variable.indexOf('\0') < 0)
                                .toList(),
                        List.of());
        if (description.toBytes().length > MAX_SETTINGS_BYTES) {
            throw new IOException(
                    "its ENV, ENTRYPOINT and CMD exceed %d KiB: move long values into files"
                            .formatted(MAX_SETTINGS_BYTES >> 10));
        }
        return new ResolvedImage(uri, description, layers, source);
    }

    private void checkLayers(final List<Blob> layers) throws IOException {
        if (layers.isEmpty()) {
            throw ImageDocuments.damaged("it has no layers");
        }
        StoredImage.checkLayerCount(layers.size());
        long bytes = 0;
        for (final Blob layer : layers) {
            bytes += layer.bytes();
            StoredImage.checkSize(bytes, 0);
            if (source.lacks(layer)) {
                throw ImageDocuments.damaged("it lacks its layer %.12s".formatted(layer.digest()));
            }
        }
    }
}
