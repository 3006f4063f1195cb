package io.berth.packaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.BadCode;
import io.berth.code.CodeSource;
import io.berth.code.RuntimeLabels;
import io.berth.json.Json;
import io.berth.manifest.Manifest;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The document that describes a container image in the code store. It takes the place of the zip in
 * the {@link Manifest} of an image function, and nodes keep its layers for as long as they keep it.
 *
 * @param digest the SHA-256 to which the image's tag was pinned, in hexadecimal digits.
 * @param architecture {@link RuntimeLabels#X86} or {@link RuntimeLabels#ARM}.
 * @param environment the image's variables, each as {@code NAME=VALUE}.
 * @param layers the lowest first.
 */
public record StoredImage(
        String digest,
        String architecture,
        ImageConfig config,
        List<String> environment,
        List<ImageLayer> layers) {
    /** Lambda's limit for the files of all layers together. It also limits the compressed size. */
    public static final long MAX_BYTES = 10L << 30;

    /** The maximum number of files, links and directories in all layers together. */
    public static final int MAX_ENTRIES = 1_000_000;

    /** Docker's limit. */
    public static final int MAX_LAYERS = 128;

    /**
     * @throws BadCode if the image exceeds a limit.
     */
    public StoredImage {
        environment = List.copyOf(environment);
        layers = List.copyOf(layers);
        if (!Sha256.isDigest(digest)) {
            throw new BadCode("an image needs a SHA-256 digest");
        }
        checkLayerCount(layers.size());
        checkSize(
                Math.max(
                        layers.stream().mapToLong(ImageLayer::bytes).sum(),
                        layers.stream().mapToLong(ImageLayer::unpackedBytes).sum()),
                layers.stream().mapToLong(ImageLayer::entries).sum());
    }

    /** Throws {@link BadCode} above {@link #MAX_LAYERS}. */
    public static void checkLayerCount(final int count) {
        if (count > MAX_LAYERS) {
            throw new BadCode(
                    "an image has at most %d layers, not %d: combine steps of its build"
                            .formatted(MAX_LAYERS, count));
        }
    }

    /** Throws {@link BadCode.TooLarge} above {@link #MAX_BYTES} or {@link #MAX_ENTRIES}. */
    public static void checkSize(final long bytes, final long entries) {
        if (bytes < 0 || bytes > MAX_BYTES) {
            throw new BadCode.TooLarge((MAX_BYTES >> 30) + " GB in all layers of its image");
        }
        if (entries > MAX_ENTRIES) {
            throw new BadCode.TooLarge(MAX_ENTRIES + " files in all layers of its image");
        }
    }

    /** Returns the value of {@link Manifest#archive} for a function with this image. */
    public String archive() {
        return Sha256.of(toBytes());
    }

    /**
     * Returns the stored size of the layers, which is the value of {@link Manifest#archiveBytes}.
     */
    public long bytes() {
        return layers.stream().mapToLong(ImageLayer::bytes).sum();
    }

    /** Nodes recognise this document by its first field. */
    public byte[] toBytes() {
        final ObjectNode json =
                Json.object().put("image", digest).put("architecture", architecture);
        json.set("config", config.toJson());
        environment.forEach(json.putArray("environment")::add);
        final ArrayNode list = json.putArray("layers");
        for (final ImageLayer layer : layers) {
            final ArrayNode parts =
                    list.addObject()
                            .put("digest", layer.digest())
                            .put("bytes", layer.bytes())
                            .put("unpackedBytes", layer.unpackedBytes())
                            .put("entries", layer.entries())
                            .putArray("parts");
            layer.parts().forEach(part -> parts.addObject().put("archive", part));
        }
        return Json.bytes(json);
    }

    /** Parses the output of {@link #toBytes}. */
    public static StoredImage parse(final byte[] document) throws IOException {
        final JsonNode json = Json.objectOf(document);
        try {
            final List<ImageLayer> layers = new ArrayList<>();
            for (final JsonNode layer : json.path("layers")) {
                layers.add(
                        new ImageLayer(
                                layer.path("digest").asText(),
                                layer.path("bytes").asLong(),
                                layer.path("unpackedBytes").asLong(),
                                layer.path("entries").asInt(),
                                layer.path("parts").findValuesAsText("archive")));
            }
            return new StoredImage(
                    json.path("image").asText(),
                    json.path("architecture").asText(),
                    ImageConfig.parse(json.path("config")),
                    ImageConfig.texts(json.path("environment")),
                    layers);
        } catch (final BadCode invalid) {
            throw new IOException(
                    "the description of its image is invalid: " + invalid.getMessage(), invalid);
        }
    }

    /** Returns the image that an image function's {@link Manifest#archive} names. */
    public static StoredImage read(
            final CodeSource source, final String tenant, final String archive) throws IOException {
        return parse(source.get(tenant, archive));
    }
}
