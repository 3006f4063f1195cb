package io.berth.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.berth.json.Json;
import io.berth.packaging.StoredImage;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads an OCI archive, an OCI layout or the output of {@code docker save}. */
public final class ImageArchive {
    private static final String OCI_INDEX = "index.json";
    private static final String DOCKER_INDEX = "manifest.json";

    private ImageArchive() {}

    /**
     * @param name the name or the tag of the image, or empty if the archive has only one.
     * @param architecture Lambda's name of the required architecture, or empty for any.
     * @throws BadCode if the archive has no such image that a function can use.
     */
    public static ResolvedImage resolve(
            final Path path, final String name, final String architecture) {
        final Path absolute = path.toAbsolutePath().normalize();
        try {
            if (Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
                throw new IOException("it is a pipe or a device: save the image to a file");
            }
            final Content content =
                    new Content(
                            Files.isDirectory(path)
                                    ? new ArchiveFiles.Directory(absolute)
                                    : new TarFiles(path, System.getenv()));
            try {
                final String uri = absolute.getFileName() + (name.isEmpty() ? "" : ":" + name);
                return resolve(content, name, new ImageResolver(content, uri, architecture));
            } catch (final IOException | RuntimeException failure) {
                content.close();
                throw failure;
            }
        } catch (final IOException failure) {
            throw ImageDocuments.refusal(path.toString(), failure);
        }
    }

    private static ResolvedImage resolve(
            final Content content, final String name, final ImageResolver resolver)
            throws IOException {
        final JsonNode manifests = content.index(OCI_INDEX).path("manifests");
        if (!manifests.isEmpty()) {
            return resolver.resolve(Json.bytes(Map.of("manifests", select(manifests, name))));
        }
        final JsonNode images = content.index(DOCKER_INDEX);
        if (!images.path(0).has("Config")) {
            throw new IOException(
                    "it is neither an OCI nor a Docker archive: build the image, and write one with 'docker save' or 'podman save'");
        }
        final JsonNode image = select(images, name).get(0);
        final String configFile = image.path("Config").asText();
        final Matcher id = Pattern.compile("[0-9a-f]{64}").matcher(configFile);
        final byte[] document =
                id.find()
                        ? ImageDocuments.read(content.open(configFile), id.group())
                        : ImageDocuments.read(content.open(configFile));
        final JsonNode configuration = ImageDocuments.parse(document);
        final JsonNode digests = configuration.at("/rootfs/diff_ids");
        StoredImage.checkLayerCount(digests.size());
        if (digests.size() != image.path("Layers").size()) {
            throw ImageDocuments.damaged("its layers differ from those of its configuration");
        }
        final List<Blob> layers = new ArrayList<>();
        for (final JsonNode file : image.path("Layers")) {
            layers.add(content.layer(file.asText(), digests.path(layers.size()).asText()));
        }
        return resolver.of(Sha256.of(document), configuration, layers);
    }

    /** Returns the entries of one image, which are several if it has several tags or platforms. */
    private static List<JsonNode> select(final JsonNode entries, final String name)
            throws IOException {
        final List<JsonNode> chosen =
                entries.valueStream()
                        .filter(ImageResolver::isImage)
                        .filter(
                                entry ->
                                        name.isEmpty()
                                                || namesOf(entry)
                                                        .anyMatch(one -> isNamed(one, name)))
                        .toList();
        final long images =
                chosen.stream()
                        .map(entry -> List.of(entry.path("digest"), entry.path("Config")))
                        .distinct()
                        .count();
        if (images == 0
                || images
                        > chosen.stream().map(entry -> entry.path("platform")).distinct().count()) {
            throw new IOException(
                    "it has %s: save one image alone, or append :NAME to the path (names: %.300s)"
                            .formatted(
                                    images == 0 ? "no such image" : "several images",
                                    entries.valueStream()
                                            .flatMap(ImageArchive::namesOf)
                                            .distinct()
                                            .collect(Collectors.joining(", "))));
        }
        return chosen;
    }

    private static Stream<String> namesOf(final JsonNode entry) {
        return Stream.concat(
                        entry.path("RepoTags").valueStream(),
                        Stream.of("io.containerd.image.name", "org.opencontainers.image.ref.name")
                                .map(entry.path("annotations")::path))
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText);
    }

    /** Tools add a registry and the tag {@code latest} to the name that the user knows. */
    private static boolean isNamed(final String full, final String name) {
        return Stream.of("/" + name, "/" + name + ":latest", ":" + name)
                .anyMatch(("/" + full)::endsWith);
    }

    private static final class Content implements BlobSource {
        private final ArchiveFiles files;
        private final Map<Blob, String> dockerLayers = new HashMap<>();

        Content(final ArchiveFiles files) {
            this.files = files;
        }

        JsonNode index(final String file) throws IOException {
            return files.length(file) < 0
                    ? MissingNode.getInstance()
                    : ImageDocuments.parse(ImageDocuments.read(files.open(file)));
        }

        /** Kaniko and Jib compress their layers, so the configuration's digests do not apply. */
        Blob layer(final String file, final String plainDigest) throws IOException {
            final long bytes = files.length(file);
            try (InputStream start = open(file);
                    InputStream all = open(file)) {
                final Blob layer =
                        new Blob(
                                TarFiles.isGzipped(start.readNBytes(2))
                                        ? Sha256.copy(all, OutputStream.nullOutputStream(), bytes)
                                        : Blob.digestOf(plainDigest),
                                bytes);
                dockerLayers.put(layer, file);
                return layer;
            }
        }

        InputStream open(final String file) throws IOException {
            if (files.length(file) < 0) {
                throw ImageDocuments.damaged("it lacks the file %.100s".formatted(file));
            }
            return files.open(file);
        }

        private String fileOf(final Blob blob) {
            return dockerLayers.getOrDefault(blob, "blobs/sha256/" + blob.digest());
        }

        @Override
        public InputStream open(final Blob blob) throws IOException {
            return open(fileOf(blob));
        }

        @Override
        public boolean lacks(final Blob blob) {
            return files.length(fileOf(blob)) < 0;
        }

        @Override
        public void close() {
            files.close();
        }
    }
}
