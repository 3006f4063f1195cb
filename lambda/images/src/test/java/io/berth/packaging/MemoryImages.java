package io.berth.packaging;

import io.berth.code.CodeSource;
import io.berth.code.RuntimeLabels;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.storage.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores images in memory, in place of the nodes. */
final class MemoryImages implements CodeSource {
    final Map<String, byte[]> stored = new HashMap<>();
    final List<String> downloads = new ArrayList<>();

    @Override
    public byte[] get(final String tenant, final String digest) throws IOException {
        return Optional.ofNullable(stored.get(digest))
                .orElseThrow(() -> new IOException("no node has it"));
    }

    @Override
    public void download(final String tenant, final String digest, final Path file)
            throws IOException {
        downloads.add(digest);
        Files.write(file, get(tenant, digest));
    }

    ImageUpload newUpload() {
        return new ImageUpload((digest, file) -> stored.put(digest, Files.readAllBytes(file)));
    }

    StoredImage upload(final byte[]... layers) throws IOException {
        final ImageUpload upload = newUpload();
        for (final byte[] layer : layers) {
            add(upload, layer);
        }
        return imageOf(upload.layers());
    }

    static void add(final ImageUpload upload, final byte[] layer) throws IOException {
        upload.add(Sha256.of(layer), layer.length, new ByteArrayInputStream(layer));
    }

    static StoredImage imageOf(final List<ImageLayer> layers) {
        return new StoredImage(
                "0".repeat(64),
                RuntimeLabels.X86,
                new ImageConfig(List.of("run"), List.of("a b"), "/app"),
                List.of("A=1"),
                layers);
    }

    static Manifest manifest(final String tenant, final StoredImage image) {
        return new Manifest(
                tenant,
                FunctionRuntime.IMAGE,
                image.archive(),
                image.bytes(),
                "",
                Map.of(),
                Map.of());
    }

    CodeCache.Code acquire(final CodeCache cache, final String tenant, final StoredImage image)
            throws IOException {
        final Manifest manifest = manifest(tenant, image);
        stored.put(image.archive(), image.toBytes());
        stored.put(manifest.digest(), manifest.toBytes());
        return cache.acquire(tenant, manifest.digest());
    }
}
