package io.berth.packaging;

import io.berth.code.CodeKey;
import io.berth.code.CodeSource;
import io.berth.manifest.Layer;
import io.berth.manifest.Manifest;
import io.berth.packaging.TreeCache.Tree;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A size-limited cache of unpacked code on a worker's disk. Code that no sandbox uses is evicted in
 * LRU order. Environment variables stay in memory only. Files left by an earlier process are not
 * trusted, and are deleted on first use. Thread-safe.
 */
public final class CodeCache {
    private static final int MAX_MANIFESTS = 256;

    /** Bounds the attempts that are remembered for one archive, which many functions may share. */
    private static final int MAX_DERIVED = 256;

    private final TreeCache trees;
    private final ImageCache images;
    private final CodeSource source;

    // Guarded by this, which is never held during I/O. The map is in LRU order.
    private final Map<CodeKey, CompletableFuture<Manifest>> manifests =
            new LinkedHashMap<>(16, 0.75f, true);

    /** A sandbox's handle on cached code. Its directories are not evicted until this is closed. */
    public final class Code implements AutoCloseable {
        private final Manifest manifest;
        private final TreeCache.Holder held;
        private StoredImage image;
        private Tree own;
        private Tree layers;

        private Code(final Manifest manifest) {
            this.manifest = manifest;
            held = (manifest.isImage() ? images.trees : trees).new Holder();
        }

        private void load() throws IOException {
            if (manifest.isImage()) {
                image = images.describe(new CodeKey(manifest.tenant(), manifest.archive()));
                own = images.root(held, manifest.tenant(), image);
                return;
            }
            own = unpacked(manifest.archive());
            long unpackedBytes = own.unpackedBytes;
            final List<Tree> parts = new ArrayList<>();
            for (final Layer layer : manifest.options().layers()) {
                try {
                    layers = unpacked(layer.archive());
                } catch (final IOException failed) {
                    throw new IOException(
                            "layer %s:%d: %s"
                                    .formatted(layer.name(), layer.version(), failed.getMessage()),
                            failed);
                }
                parts.add(layers);
                unpackedBytes += layers.unpackedBytes;
                if (unpackedBytes > Archive.MAX_UNPACKED_BYTES) {
                    throw new IOException(
                            "its code and layers together exceed %d MB when unpacked: remove a layer or files that it does not need"
                                    .formatted(Archive.MAX_UNPACKED_BYTES >> 20));
                }
            }
            if (parts.size() > 1) {
                layers = held.use(parts, parts, tree -> merge(parts, tree));
            }
        }

        private Tree unpacked(final String archive) throws IOException {
            final CodeKey key = new CodeKey(manifest.tenant(), archive);
            return held.use(key, List.of(), tree -> fetchAndUnpack(key, tree));
        }

        public Manifest manifest() {
            return manifest;
        }

        /** Returns the image whose root is {@link #directory}, or null if the code is a zip. */
        public StoredImage image() {
            return image;
        }

        /** Returns the code's directory, which sandboxes share and must not modify. */
        public Path directory() {
            return own.path;
        }

        /**
         * Returns the merged layers, which sandboxes share and must not modify, or null if none.
         */
        public Path layers() {
            return layers == null ? null : layers.path;
        }

        /**
         * Runs the compiler on the code and on the layers, each of which it gets once while they
         * are cached. They are compiled apart, so a function cannot affect a layer that it shares.
         *
         * @param interpreter identifies the kind of bytecode.
         */
        public void compileOnce(
                final String interpreter, final Executor executor, final Compiler compiler) {
            for (final Tree tree : layers == null ? List.of(own) : List.of(own, layers)) {
                if (tree.compiledFor.add(interpreter)) {
                    final BytecodeSink sink = (name, content) -> addBytecode(tree, name, content);
                    executor.execute(
                            () ->
                                    trees.whileCached(
                                            List.of(tree),
                                            () -> compiler.compile(tree.path, sink)));
                }
            }
        }

        /** Returns whether {@link #deriveOnce} has put this file in the code's directory. */
        public boolean hasDerived(final String name) {
            return own.derived.contains(name);
        }

        /**
         * Lets the maker add a file to the code's directory, once for each name while the code is
         * cached. The code and the layers stay cached while it runs.
         *
         * @param name a file name that stands for all that the content depends on besides the code.
         */
        public void deriveOnce(
                final String name, final Executor executor, final Consumer<FileSink> maker) {
            if (own.compiledFor.size() < MAX_DERIVED && own.compiledFor.add(name)) {
                final List<Tree> needed = layers == null ? List.of(own) : List.of(own, layers);
                final FileSink sink = content -> addDerived(own, name, content);
                executor.execute(
                        () -> {
                            if (!trees.whileCached(needed, () -> maker.accept(sink))) {
                                own.compiledFor.remove(name);
                            }
                        });
            }
        }

        /** Releases the code for eviction, without doing I/O. */
        @Override
        public void close() {
            held.close();
        }
    }

    /** Compiles the Python sources in a directory, which stays cached meanwhile. */
    public interface Compiler {
        void compile(Path sources, BytecodeSink sink);
    }

    /** Adds bytecode to cached code. Running sandboxes see each file whole or not at all. */
    public interface BytecodeSink {
        /**
         * @param name relative to the sources. Any name but that of a source's bytecode is ignored.
         * @throws IOException if the cache or the disk has no room to spare.
         */
        void add(String name, byte[] content) throws IOException;
    }

    /** Adds one file to cached code. Running sandboxes see it whole or not at all. */
    public interface FileSink {
        /**
         * Adds the file, unless the content is empty.
         *
         * @throws IOException if the content does, or the cache or the disk has no room to spare.
         */
        void add(Content content) throws IOException;
    }

    /** The content of a file, which may be too large for the heap. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Creates a cache without touching the disk. No other cache may use the directory, or its
     * sibling for images.
     */
    public CodeCache(
            final Path directory,
            final long mostBytes,
            final long mostImageBytes,
            final CodeSource source) {
        images = new ImageCache(Path.of(directory + "-images"), mostImageBytes, source);
        trees = new TreeCache(directory, mostBytes, "berth.worker.code.cache");
        this.source = source;
    }

    /**
     * Returns a function's code and layers, first fetching, verifying and unpacking what is not
     * cached. Concurrent callers share one load.
     *
     * @param digest the digest of the manifest.
     * @throws IOException with a one-line reason why the function cannot start.
     */
    public Code acquire(final String tenant, final String digest) throws IOException {
        final Code code = new Code(manifest(tenant, digest));
        try {
            code.load();
            return code;
        } catch (final IOException | RuntimeException | Error failed) {
            code.close();
            throw failed;
        }
    }

    /** Returns the disk space that counts against the cache's limit. */
    public long bytes() {
        return trees.bytes();
    }

    /** Deletes the code that no sandbox uses, and files left by an earlier process. */
    public void evictUnused() throws IOException {
        trees.evictUnused();
        images.trees.evictUnused();
    }

    public ImageCache images() {
        return images;
    }

    /** Returns a manifest, without fetching its code. */
    public Manifest manifest(final String tenant, final String digest) throws IOException {
        if (tenant.isEmpty() || !Sha256.isDigest(digest)) {
            throw new IOException("its code is not named by a tenant and the digest of a manifest");
        }
        final CodeKey key = new CodeKey(tenant, digest);
        final CompletableFuture<Manifest> fresh = new CompletableFuture<>();
        final CompletableFuture<Manifest> known;
        synchronized (this) {
            known = manifests.computeIfAbsent(key, absent -> fresh);
            if (manifests.size() > MAX_MANIFESTS) {
                manifests.remove(manifests.keySet().iterator().next());
            }
        }
        if (known == fresh) {
            SharedLoad.fill(
                    fresh, () -> Manifest.read(source, tenant, digest), () -> forget(key, fresh));
        }
        return SharedLoad.await(known);
    }

    private synchronized void forget(final CodeKey key, final CompletableFuture<Manifest> failed) {
        manifests.remove(key, failed);
    }

    private void fetchAndUnpack(final CodeKey key, final Tree tree) throws IOException {
        final Path zip = Path.of(tree.path + ".zip");
        try {
            source.download(key.tenant(), key.digest(), zip);
            tree.unpackedBytes = Archive.unpack(zip, tree.path, size -> trees.makeRoom(tree, size));
        } finally {
            Files.deleteIfExists(zip);
        }
    }

    private void merge(final List<Tree> parts, final Tree tree) throws IOException {
        final List<Path> sources = parts.stream().map(part -> part.path).toList();
        trees.makeRoom(tree, LayerMerge.merge(sources, tree.path));
    }

    private void addBytecode(final Tree tree, final String name, final byte[] content)
            throws IOException {
        // A second block is for the directory that the file may need.
        final long size = content.length + 2L * ZipLayout.BLOCK;
        trees.requireSpareRoom(tree, size);
        final Path file = Bytecode.prepareFile(tree.path, name);
        if (file != null) {
            trees.makeRoom(tree, size);
            final Path partial = Path.of(trees.newPath() + ".part");
            try {
                publish(Files.write(partial, content), file);
            } finally {
                Files.deleteIfExists(partial);
            }
        }
    }

    /** Like a zip that is being fetched, the file counts only once its size is known. */
    private void addDerived(final Tree tree, final String name, final Content content)
            throws IOException {
        trees.requireSpareRoom(tree, ZipLayout.BLOCK);
        final Path partial = Path.of(trees.newPath() + ".part");
        try {
            try (OutputStream out = Files.newOutputStream(partial)) {
                content.writeTo(out);
            }
            final long length = Files.size(partial);
            if (length > 0) {
                trees.requireSpareRoom(tree, length + ZipLayout.BLOCK);
                trees.makeRoom(tree, length + ZipLayout.BLOCK);
                publish(partial, tree.path.resolve(name));
                tree.derived.add(name);
            }
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Renaming follows no link, and leaves the old file intact for merged layers that share it. */
    private static void publish(final Path partial, final Path file) throws IOException {
        Files.setPosixFilePermissions(partial, PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
