package io.berth.image;

import static io.berth.image.SampleImage.assertRefused;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import io.berth.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageArchiveTest {
    private final SampleImage image = new SampleImage(1, 2, 1);
    @TempDir private Path dir;

    private ResolvedImage resolve(final byte[] archive, final String suffix) throws IOException {
        return UserImages.resolve(Files.write(dir.resolve("my image"), archive) + suffix, "");
    }

    private static byte[] gzip(final byte[] plain) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    private byte[] oci(final JsonNode... entries) {
        final Map<String, byte[]> files =
                new TreeMap<>(Map.of("./index.json", SampleImage.index(entries)));
        image.blobs.forEach((digest, blob) -> files.put("./blobs/sha256/" + digest, blob));
        return SampleImage.tar(files);
    }

    private byte[] oldDocker(final byte[] secondLayer) {
        final byte[] config = Json.bytes(image.config);
        final String name = Sha256.of(config) + ".json";
        return SampleImage.tar(
                Map.of(
                        name,
                        config,
                        "a/layer.tar",
                        image.layers.get(0),
                        "b/layer.tar",
                        secondLayer,
                        "c/layer.tar",
                        "../a/layer.tar",
                        "manifest.json",
                        Json.bytes(
                                List.of(
                                        Map.of(
                                                "Config",
                                                name,
                                                "RepoTags",
                                                List.of("app:latest"),
                                                "Layers",
                                                List.of(
                                                        "a/layer.tar",
                                                        "b/layer.tar",
                                                        "c/layer.tar"))))));
    }

    @Test
    void shouldReadAnOldDockerArchiveWithLinksAndCompression() throws IOException {
        image.assertStored(resolve(oldDocker(image.layers.get(1)), ":app"));
        image.layers.set(1, gzip(image.layers.get(1)));
        image.assertStored(resolve(gzip(oldDocker(image.layers.get(1))), ""));
        assertRefused(
                "does not match its digest",
                () -> SampleImage.store(resolve(oldDocker(image.layers.get(0)), "")));
    }

    @Test
    void shouldNameAFullTemporaryDirectoryAndLeaveNothingInIt() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "mounting needs root");
        final Path disk = Files.createDirectory(dir.resolve("disk"));
        final Path archive =
                Files.write(
                        dir.resolve("image.tgz"),
                        gzip(SampleImage.tar(Map.of("large", new byte[2 << 20]))));
        Program.of("mount -t tmpfs -o size=1m tmpfs", disk).ok();
        try {
            final String message =
                    assertThrows(
                                    IOException.class,
                                    () -> new TarFiles(archive, Map.of("TMPDIR", disk.toString())))
                            .getMessage();
            assertHas(message, disk + " (No space left on device): set TMPDIR");
            assertEquals(1 << 20, disk.toFile().getUsableSpace());
        } finally {
            Program.of("umount", disk).ok();
        }
    }

    @Test
    void shouldPassOverThePlatformsThatDockerHasNotSaved() throws IOException {
        final JsonNode absent = new SampleImage(3).entry("linux", "amd64");
        final ResolvedImage resolved =
                resolve(
                        oci(
                                image.put(
                                        SampleImage.index(
                                                absent,
                                                image.entry("unknown", "unknown"),
                                                image.entry("linux", "arm64")))),
                        "");
        assertEquals("arm64", resolved.architecture());
        image.assertStored(resolved);
    }

    private JsonNode named(final String name) {
        return image.put(image.manifest())
                .putPOJO("annotations", Map.of("io.containerd.image.name", name));
    }

    @Test
    void shouldNeedANameOnlyAmongSeveralImages() throws IOException {
        final JsonNode first = named("r.test/app:1");
        image.assertStored(resolve(oci(first, named("r.test/app:latest")), ""));
        image.descriptors.remove(2);
        final byte[] both = oci(named("r.test/app:2"), first);
        assertRefused("names: r.test/app:2, r.test/app:1", () -> resolve(both, ""));
        assertRefused("no such image", () -> resolve(both, ":3"));
        image.assertStored(resolve(both, ":app:1"));
    }

    @Test
    void shouldExplainWhatIsNoCompleteImage() {
        final byte[] whole = oci(named("app"));
        assertRefused("truncated", () -> resolve(Arrays.copyOf(whole, 50_000), ""));
        assertRefused(
                "truncated or damaged", () -> resolve(Arrays.copyOf(gzip(whole), 50_000), ""));
        for (final String start : List.of("fd377a585a0000", "28b52ffd0458", "425a6839314159")) {
            assertRefused("decompress it first", () -> resolve(HexFormat.of().parseHex(start), ""));
        }
        assertRefused("docker save", () -> resolve(image.layers.get(0), ""));
        assertRefused("docker save", () -> resolve(new byte[0], ""));
        assertRefused("docker save", () -> UserImages.resolve(dir.toString(), ""));
        assertRefused("no such file", () -> UserImages.resolve(dir + "/missing.tar", ""));
        image.blobs.remove(Sha256.of(image.layers.get(1)));
        assertRefused("lacks its layer", () -> resolve(oci(named("app")), ""));
    }
}
