package io.berth.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.BadCode;
import io.berth.json.Json;
import io.berth.packaging.StoredImage;
import io.berth.storage.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.function.Executable;

/** The blobs of an image in memory, which a test can damage. */
final class SampleImage {
    final Map<String, byte[]> blobs = new ConcurrentHashMap<>();
    final List<byte[]> layers = new ArrayList<>();
    final ObjectNode config = Json.object().put("os", "linux").put("architecture", "amd64");
    final ArrayNode descriptors = Json.MAPPER.createArrayNode();

    /** Each seed gives a layer with one random file. */
    SampleImage(final int... seeds) {
        for (final int seed : seeds) {
            final byte[] content = new byte[100_000];
            new Random(seed).nextBytes(content);
            final byte[] layer = tar(Map.of("file", content));
            layers.add(layer);
            descriptors.add(put(layer).put("mediaType", "application/vnd.oci.image.layer.v1.tar"));
            config.withArray("/rootfs/diff_ids").add("sha256:" + Sha256.of(layer));
        }
        config.withArray("/config/Cmd").add("app.handler");
    }

    /** Stores a blob, and returns its descriptor. */
    ObjectNode put(final byte[] blob) {
        blobs.put(Sha256.of(blob), blob);
        return Json.object().put("digest", "sha256:" + Sha256.of(blob)).put("size", blob.length);
    }

    byte[] manifest() {
        return Json.bytes(
                Json.object()
                        .put("schemaVersion", 2)
                        .putPOJO("config", put(Json.bytes(config)))
                        .set("layers", descriptors));
    }

    /** Switches to a platform, and returns the entry of an index for it. */
    ObjectNode entry(final String os, final String architecture) {
        config.put("os", os).put("architecture", architecture);
        return put(manifest()).putPOJO("platform", Map.of("os", os, "architecture", architecture));
    }

    static byte[] index(final JsonNode... entries) {
        return Json.bytes(Map.of("manifests", entries));
    }

    /** Each value is the content of a file, or the destination of a link as a text. */
    static byte[] tar(final Map<String, ?> files) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
            for (final Map.Entry<String, ?> file : files.entrySet()) {
                final boolean isLink = file.getValue() instanceof String;
                final byte[] content = isLink ? new byte[0] : (byte[]) file.getValue();
                final TarArchiveEntry entry =
                        new TarArchiveEntry(
                                file.getKey(),
                                isLink ? TarConstants.LF_SYMLINK : TarConstants.LF_NORMAL);
                entry.setLinkName(isLink ? (String) file.getValue() : "");
                entry.setModTime(0);
                entry.setSize(content.length);
                tar.putArchiveEntry(entry);
                tar.write(content);
                tar.closeArchiveEntry();
            }
        } catch (final IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    static StoredImage store(final ResolvedImage image, final StoredImage... known)
            throws IOException {
        try (image) {
            return image.store(
                    (digest, file) -> assertEquals(digest, Sha256.of(file)), List.of(known));
        }
    }

    void assertStored(final ResolvedImage image) throws IOException {
        assertEquals(List.of("app.handler"), image.config().command());
        assertEquals(
                layers.stream().map(Sha256::of).toList(),
                store(image).layers().stream().flatMap(layer -> layer.parts().stream()).toList());
    }

    static String assertRefused(final String part, final Executable attempt) {
        final String message = assertThrows(BadCode.class, attempt).getMessage();
        assertTrue(message.contains(part), message);
        return message;
    }
}
