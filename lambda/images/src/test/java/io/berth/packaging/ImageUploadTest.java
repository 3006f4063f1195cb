package io.berth.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import io.berth.code.BadCode;
import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.storage.Sha256;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageUploadTest {
    private final MemoryImages nodes = new MemoryImages();

    private static void assertRefused(final String reason, final Executable upload) {
        final String message = assertThrows(BadCode.class, upload).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldMeasureALayerInEachCompression() throws IOException {
        final byte[] tar = Tars.of("a/", "a/b 644 hello", "c -> a");
        final ByteArrayOutputStream members = new ByteArrayOutputStream();
        members.write(Tars.gzip(Arrays.copyOf(tar, 512)));
        members.write(Tars.gzip(Arrays.copyOfRange(tar, 512, tar.length)));
        for (final byte[] layer :
                List.of(tar, Tars.gzip(tar), Zstd.compress(tar), members.toByteArray())) {
            final StoredImage image = nodes.upload(layer);
            assertEquals(
                    List.of(
                            new ImageLayer(
                                    Sha256.of(layer),
                                    layer.length,
                                    5,
                                    3,
                                    List.of(Sha256.of(layer)))),
                    image.layers());
            assertEquals(image, StoredImage.parse(image.toBytes()));
        }
    }

    @Test
    void shouldRefuseATruncatedLayerEvenIfItsDigestIsRight() throws IOException {
        final byte[] tar = Tars.of("a 644 " + "x".repeat(2_000));
        for (final byte[] layer : List.of(tar, Tars.gzip(tar), Zstd.compress(tar))) {
            for (final int length : List.of(20, layer.length / 2, layer.length - 1)) {
                assertRefused(
                        "truncated or damaged", () -> nodes.upload(Arrays.copyOf(layer, length)));
                assertRefused(
                        "truncated after " + length,
                        () ->
                                nodes.newUpload()
                                        .add(
                                                Sha256.of(layer),
                                                layer.length,
                                                new ByteArrayInputStream(layer, 0, length)));
            }
        }
    }

    @Test
    void shouldRefuseAWrongDigest() throws IOException {
        final byte[] tar = Tars.of("a");
        assertRefused(
                "does not match its digest",
                () ->
                        nodes.newUpload()
                                .add("0".repeat(64), tar.length, new ByteArrayInputStream(tar)));
        assertEquals(Map.of(), nodes.stored);
    }

    @Test
    void shouldNotBlameTheImageForAFullStore() throws IOException {
        final byte[] layer = Tars.gzip(Tars.of("a"));
        final IOException full = new IOException("full");
        final ImageUpload upload =
                new ImageUpload(
                        (digest, file) -> {
                            throw full;
                        });
        assertSame(full, assertThrows(IOException.class, () -> MemoryImages.add(upload, layer)));
    }

    @ParameterizedTest
    @CsvSource({
        "10737418239, 0, 0, 10 GB",
        "0, 10737418239, 0, 10 GB",
        "0, 0, 999999, 1000000 files"
    })
    void shouldLimitAllLayersTogether(
            final long bytes, final long unpacked, final int entries, final String limit)
            throws IOException {
        final byte[] tar = Tars.of("a", "b");
        final ImageUpload upload = nodes.newUpload();
        upload.reuse(new ImageLayer("0".repeat(64), bytes, unpacked, entries, List.of()));
        assertRefused(limit, () -> MemoryImages.add(upload, tar));
    }

    @Test
    void shouldLimitNamesHeadersAndPadding() {
        assertRefused("128 levels", () -> nodes.upload(Tars.of("a/".repeat(129))));
        assertRefused("255 bytes", () -> nodes.upload(Tars.of("a".repeat(256))));
        assertRefused(
                "too long", () -> nodes.upload(Tars.of("a attribute " + "x".repeat(300_000))));
        assertRefused("too long", () -> nodes.upload(Zstd.compress(new byte[17 << 20])));
    }

    @Test
    void shouldReportAnyDamageAsBadCode() throws IOException {
        final byte[] tar =
                Tars.of("long".repeat(40) + "/", "b -> " + "far".repeat(50), "c", "d => c");
        final List<byte[]> forms = List.of(tar, Tars.gzip(tar), Zstd.compress(tar));
        int refused = 0;
        for (int seed = 0; seed < 3_000; seed++) {
            final Random random = new Random(seed);
            final byte[] layer = forms.get(seed % 3).clone();
            random.ints(3, 0, layer.length).forEach(at -> layer[at] = (byte) random.nextInt());
            try {
                LayerReader.read(
                        "", new ByteArrayInputStream(layer), (entry, header, sizes, content) -> {});
            } catch (final BadCode expected) {
                refused++;
            }
        }
        assertTrue(refused > 2_000, refused + " were refused");
    }

    @Test
    void shouldDescribeAnImageSoThatNodesFindItsLayers(@TempDir final Path node)
            throws IOException {
        final byte[] image = new MemoryImages().upload(Tars.of("a")).toBytes();
        final CodeStore store =
                new CodeStore(
                        node.resolve("code"), 1 << 20, () -> Long.MAX_VALUE, () -> 0, line -> {});
        final CodeKey key = new CodeKey("shop", Sha256.of(image));
        store.write(key, store.offer(key, image.length), 0, image);

        assertFalse(store.hold(key), "its layer is missing");
    }
}
