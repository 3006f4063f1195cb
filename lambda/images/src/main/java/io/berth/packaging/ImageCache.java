package io.berth.packaging;

import io.berth.code.BulkInput;
import io.berth.code.CodeKey;
import io.berth.code.CodeSource;
import io.berth.packaging.TreeCache.Tree;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The unpacked images on a worker's disk. A tenant's images share their layers. The cache is
 * separate from that of zips, so that a large image neither evicts nor delays them. Thread-safe.
 */
public final class ImageCache {
    /** Stays above the free space at which a worker takes /tmp away from its sandboxes. */
    private static final long RESERVE_BYTES = 3L << 30;

    private static final int RESERVE_SHARE = 8;
    private static final int MAX_DESCRIPTIONS = 64;

    final TreeCache trees;
    private final long mostBytes;
    private final CodeSource source;

    /** In LRU order, and guarded by itself. */
    private final Map<CodeKey, StoredImage> descriptions = new LinkedHashMap<>(16, 0.75f, true);

    /** The space that layers have been promised while they are written. */
    private final AtomicLong promisedBytes = new AtomicLong();

    ImageCache(final Path directory, final long mostBytes, final CodeSource source) {
        trees = new TreeCache(directory, mostBytes, "berth.worker.image.cache");
        this.mostBytes = mostBytes;
        this.source = source;
    }

    /** Further work on an unpacked image, during which it is not evicted. */
    public interface Step {
        void run(Path root) throws IOException;
    }

    /** Fetches and unpacks an image, unless it is cached. It may be evicted afterwards. */
    public void prepare(final CodeKey image, final Step then) throws IOException {
        try (TreeCache.Holder holder = trees.new Holder()) {
            then.run(root(holder, image.tenant(), describe(image)).path);
        }
    }

    /** Returns whether the image fits without evicting another, even if they share no layer. */
    public boolean hasRoomFor(final CodeKey image) throws IOException {
        return trees.bytes() + describe(image).layers().stream().mapToLong(ImageCache::sizeOf).sum()
                <= mostBytes;
    }

    StoredImage describe(final CodeKey key) throws IOException {
        synchronized (descriptions) {
            if (descriptions.containsKey(key)) {
                return descriptions.get(key);
            }
        }
        final StoredImage image = StoredImage.read(source, key.tenant(), key.digest());
        synchronized (descriptions) {
            descriptions.put(key, image);
            if (descriptions.size() > MAX_DESCRIPTIONS) {
                descriptions.remove(descriptions.keySet().iterator().next());
            }
        }
        return image;
    }

    Tree root(final TreeCache.Holder holder, final String tenant, final StoredImage image)
            throws IOException {
        final List<Tree> parts = new ArrayList<>();
        final List<UnpackedLayer> layers = new ArrayList<>();
        for (final ImageLayer layer : image.layers()) {
            final Tree part =
                    holder.use(
                            List.of(tenant, layer), List.of(), tree -> unpack(tenant, layer, tree));
            parts.add(part);
            layers.add(new UnpackedLayer(part.path, layer.entries()));
        }
        return holder.use(
                parts,
                parts,
                tree -> {
                    final ImageRoot root = new ImageRoot(tree.path, bytes -> take(tree, bytes));
                    for (final UnpackedLayer layer : layers) {
                        root.add(layer);
                    }
                    root.addMountPoints();
                });
    }

    private static long sizeOf(final ImageLayer layer) {
        return layer.unpackedBytes() + (long) layer.entries() * ZipLayout.BLOCK;
    }

    private void unpack(final String tenant, final ImageLayer layer, final Tree tree)
            throws IOException {
        take(tree, sizeOf(layer));
        promisedBytes.addAndGet(sizeOf(layer));
        try (InputStream stored = new Parts(tenant, layer, Path.of(tree.path + ".part"))) {
            trees.makeRoom(
                    tree, new UnpackedLayer(tree.path, layer.entries()).write(layer, stored));
        } finally {
            promisedBytes.addAndGet(-sizeOf(layer));
        }
    }

    /** Reserves space in the cache and on the disk, which may be smaller than the cache's limit. */
    private void take(final Tree tree, final long bytes) throws IOException {
        trees.makeRoom(tree, bytes);
        final File disk = tree.path.getParent().toFile();
        final long reserve = Math.min(RESERVE_BYTES, disk.getTotalSpace() / RESERVE_SHARE);
        final long needed = bytes + promisedBytes.get();
        if (disk.getUsableSpace() - needed < reserve) {
            trees.evictUnused();
        }
        if (disk.getUsableSpace() - needed < reserve) {
            throw new IOException(
                    "the worker's disk is too full for the image: %s has %d MB free, but needs %d MB and a reserve of %d MB"
                            .formatted(
                                    disk,
                                    disk.getUsableSpace() >> 20,
                                    needed >> 20,
                                    reserve >> 20));
        }
    }

    /** Joins the parts of a layer. Each is downloaded and verified when the reader reaches it. */
    private final class Parts extends BulkInput {
        private final String tenant;
        private final Iterator<String> digests;
        private final Path file;
        private long remainingBytes;
        private InputStream part = InputStream.nullInputStream();

        Parts(final String tenant, final ImageLayer layer, final Path file) {
            this.tenant = tenant;
            this.file = file;
            digests = layer.parts().iterator();
            remainingBytes = layer.bytes();
        }

        @Override
        public int read(final byte[] buffer, final int offset, final int length)
                throws IOException {
            int count = part.read(buffer, offset, length);
            while (count < 0 && digests.hasNext() && remainingBytes > 0) {
                close();
                source.download(tenant, digests.next(), file);
                remainingBytes -= Files.size(file);
                part = Files.newInputStream(file);
                count = part.read(buffer, offset, length);
            }
            return count;
        }

        @Override
        public void close() throws IOException {
            part.close();
            Files.deleteIfExists(file);
        }
    }
}
