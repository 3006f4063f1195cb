package io.berth.functions;

import io.berth.aws.FunctionName;
import io.berth.catalog.Admin;
import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.code.RuntimeLabels;
import io.berth.control.ControlChannel;
import io.berth.errors.UserError;
import io.berth.json.Json;
import io.berth.manifest.Manifest;
import io.berth.packaging.ImageUpload;
import io.berth.packaging.StoredImage;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The container images of functions. Methods block and are thread-safe. */
public final class ImageCatalog {

    private static final int TIMEOUT_MS = 5_000;
    private static final int LISTED_FUNCTIONS = 500;
    private static final int SEARCHED_FUNCTIONS = 16;

    private final Catalog catalog;

    /** An image in a registry or an archive. */
    public interface Source {
        /** Sends the layers that none of the known images has to the sink. */
        StoredImage store(ImageUpload.Sink sink, Collection<StoredImage> known) throws IOException;
    }

    ImageCatalog(final Catalog catalog) {
        this.catalog = catalog;
    }

    /** Returns whether a function runs an image, without reading its manifest. */
    public static boolean isImage(final FunctionSettings function) {
        return Stream.of(RuntimeLabels.X86, RuntimeLabels.ARM)
                .anyMatch(one -> hasLabel(function, RuntimeLabels.ofImages(one)));
    }

    /** Returns whether a function's first import is running or has failed. */
    public static boolean lacksImage(final FunctionSettings function) {
        return hasLabel(function, RuntimeLabels.NO_IMAGE);
    }

    private static boolean hasLabel(final FunctionSettings function, final String label) {
        return function.kind() == SandboxKind.PROCESS
                && RuntimeLabels.split(function.labels()).anyMatch(label::equals);
    }

    /**
     * Returns the images whose layers an import need not read: that of the function, which need not
     * exist, and those that its tenant has deployed recently.
     */
    public List<StoredImage> known(final FunctionName name) {
        final FunctionInfo function = catalog.find(name);
        return Stream.concat(
                        Stream.ofNullable(function).map(one -> one.settings().code()),
                        recentManifests(name.tenant()))
                .filter(Sha256::isDigest)
                .distinct()
                .flatMap(digest -> imageOf(name.tenant(), digest))
                .toList();
    }

    private Stream<String> recentManifests(final String tenant) {
        final String request =
                ControlChannel.request(
                        "/functions",
                        "tenant",
                        tenant,
                        "entries",
                        0,
                        "afterName",
                        "",
                        "afterVersion",
                        0,
                        "versions",
                        false,
                        "limit",
                        LISTED_FUNCTIONS,
                        "sizes",
                        false);
        try {
            return Json.objectOf(catalog.nodes.ask(request, null, TIMEOUT_MS))
                    .at("/listing/items")
                    .valueStream()
                    .sorted(Comparator.comparingLong(item -> -item.path("changedAtNs").asLong()))
                    .limit(SEARCHED_FUNCTIONS)
                    .map(item -> item.path("code").asText());
        } catch (final IOException unavailable) {
            return Stream.empty();
        }
    }

    private Stream<StoredImage> imageOf(final String tenant, final String digest) {
        try {
            final Manifest manifest = Manifest.read(catalog.code, tenant, digest);
            return manifest.isImage()
                    ? Stream.of(StoredImage.read(catalog.code, tenant, manifest.archive()))
                    : Stream.empty();
        } catch (final IOException unavailable) {
            return Stream.empty();
        }
    }

    /**
     * Copies an image to the nodes. It does not use the {@link Admin}, so it may be interrupted.
     */
    public StoredImage pull(
            final String tenant, final Source source, final List<StoredImage> known) {
        final StoredImage image =
                FunctionFiles.access(
                        () ->
                                source.store(
                                        (digest, file) -> catalog.code.put(tenant, digest, file),
                                        known));
        if (image.bytes() == 0) {
            throw new UserError("the image has no layers: add the function's program to it");
        }
        try {
            catalog.code.putImage(tenant, image.toBytes());
            return image;
        } catch (final IOException incomplete) {
            if (Thread.currentThread().isInterrupted()
                    || known.stream()
                            .allMatch(one -> Collections.disjoint(one.layers(), image.layers()))) {
                throw FunctionFiles.failure(incomplete);
            }
            // Deploying an image again must repair a layer that the nodes have lost.
            return pull(tenant, source, List.of());
        }
    }

    void store(final String tenant, final StoredImage image) {
        FunctionFiles.access(
                () -> {
                    catalog.code.putImage(tenant, image.toBytes());
                    return image;
                });
    }
}
