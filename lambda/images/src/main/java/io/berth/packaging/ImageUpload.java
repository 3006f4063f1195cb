package io.berth.packaging;

import io.berth.code.BadCode;
import io.berth.code.BulkInput;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.code.LocalFile;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Checks the layers of one image while it streams them into the code store. It needs temporary
 * space for one part. Nodes remove the parts of an upload that fails, because nothing refers to
 * them.
 */
public final class ImageUpload {
    private final Sink sink;
    private final List<ImageLayer> layers = new ArrayList<>();

    /** Stores the parts of layers. */
    public interface Sink {
        /** Stores a file, which is deleted afterwards. */
        void put(String digest, Path file) throws IOException;
    }

    public ImageUpload(final Sink sink) {
        this.sink = sink;
    }

    /** Adds the next layer, which the nodes already have for another of the tenant's images. */
    public void reuse(final ImageLayer stored) {
        layers.add(stored);
    }

    /**
     * Stores the next layer. It does not close the stream.
     *
     * @param digest the SHA-256 that the content must have, in hexadecimal digits.
     * @param bytes the length that the content must have.
     * @throws BadCode if the layer is damaged, or the image exceeds a limit.
     */
    public void add(final String digest, final long bytes, final InputStream content)
            throws IOException {
        StoredImage.checkSize(bytes + layers.stream().mapToLong(ImageLayer::bytes).sum(), 0);
        final long lowerBytes = layers.stream().mapToLong(ImageLayer::unpackedBytes).sum();
        final long lowerEntries = layers.stream().mapToLong(ImageLayer::entries).sum();
        try (Splitter splitter = new Splitter(digest, bytes, content)) {
            final LayerReader.Sizes sizes =
                    LayerReader.read(
                            digest,
                            splitter,
                            (entry, header, soFar, file) ->
                                    StoredImage.checkSize(
                                            lowerBytes + soFar.unpackedBytes(),
                                            lowerEntries + soFar.entries()));
            layers.add(
                    new ImageLayer(
                            digest, bytes, sizes.unpackedBytes(), sizes.entries(), splitter.parts));
        }
    }

    /** Returns the layers so far, for a {@link StoredImage}. */
    public List<ImageLayer> layers() {
        return List.copyOf(layers);
    }

    /** Passes a layer through, and stores each part when it is complete. */
    private final class Splitter extends BulkInput {
        private final String digest;
        private final long bytes;
        private final InputStream in;
        private final MessageDigest ofLayer = Sha256.start();
        private final MessageDigest ofPart = Sha256.start();
        private final List<String> parts = new ArrayList<>();
        private long position;
        private Path file;
        private OutputStream part;

        Splitter(final String digest, final long bytes, final InputStream in) {
            this.digest = digest;
            this.bytes = bytes;
            this.in = in;
            verifyIfComplete();
        }

        @Override
        public int read(final byte[] buffer, final int offset, final int length)
                throws IOException {
            final long room =
                    Math.min(
                            bytes - position,
                            CodeStore.PART_BYTES - position % CodeStore.PART_BYTES);
            if (room == 0) {
                return -1;
            }
            final int count = in.read(buffer, offset, (int) Math.min(length, room));
            if (count < 0) {
                throw new BadCode(
                        "the image's layer %.12s is truncated after %d of %d bytes: build or copy the image again"
                                .formatted(digest, position, bytes));
            }
            if (part == null) {
                file = Files.createTempFile(Scratch.directory(), "berth-layer-", null);
                part = new DigestOutputStream(new LocalFile(file), ofPart);
            }
            part.write(buffer, offset, count);
            ofLayer.update(buffer, offset, count);
            position += count;
            if (count == room) {
                verifyIfComplete();
                final String name = HexFormat.of().formatHex(ofPart.digest());
                sink.put(name, file);
                parts.add(name);
                close();
            }
            return count;
        }

        private void verifyIfComplete() {
            if (position == bytes && !HexFormat.of().formatHex(ofLayer.digest()).equals(digest)) {
                throw new BadCode(
                        "the image's layer %.12s does not match its digest: build or copy the image again"
                                .formatted(digest));
            }
        }

        @Override
        public void close() throws IOException {
            try (OutputStream open = part) {
                part = null;
                FileTrees.discard(file);
            }
        }
    }
}
