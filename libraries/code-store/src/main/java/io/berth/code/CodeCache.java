package io.berth.code;

import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A size-limited cache of unpacked code on a worker's disk. Code that no sandbox uses is evicted in
 * LRU order. Environment variables stay in memory only. Files left by an earlier process are not
 * trusted, and are deleted on first use. Thread-safe.
 */
public final class CodeCache {
    private static final int MAX_MANIFESTS = 256;
    private static final Pattern OURS =
            Pattern.compile("code-[0-9a-f-]{36}(\\.zip|\\.pyc|\\.part)?");

    /** Bounds the attempts that are remembered for one archive, which many functions may share. */
    private static final int MAX_DERIVED = 256;

    private final Path directory;
    private final long mostBytes;
    private final CodeSource source;

    /** Limits concurrent loads and merges, which need uncounted disk space and a list of files. */
    private final Semaphore loaders = new Semaphore(2, true);

    private final Object preparation = new Object();
    private boolean isPrepared;

    // Guarded by this, which is never held during I/O. Both maps are in LRU order.
    private final Map<CodeKey, CompletableFuture<Manifest>> manifests =
            new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Object, Tree> trees = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** A sandbox's handle on cached code. Its directories are not evicted until this is closed. */
    public final class Code implements AutoCloseable {
        private final Manifest manifest;
        private final List<Tree> held = new ArrayList<>();
        private Tree own;
        private Tree layers;

        private Code(final Manifest manifest) {
            this.manifest = manifest;
        }

        private void load() throws IOException {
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
                layers = use(parts, parts, tree -> merge(parts, tree));
            }
        }

        private Tree unpacked(final String archive) throws IOException {
            final CodeKey key = new CodeKey(manifest.tenant(), archive);
            return use(key, List.of(), tree -> fetchAndUnpack(key, tree));
        }

        private Tree use(final Object key, final List<Tree> parts, final Writer writer)
                throws IOException {
            final boolean isFirst;
            final Tree tree;
            synchronized (CodeCache.this) {
                isFirst = !trees.containsKey(key);
                tree = trees.computeIfAbsent(key, absent -> new Tree(key, parts));
                tree.count(1);
                held.add(tree);
            }
            if (isFirst) {
                fill(tree.loaded, () -> write(tree, writer), () -> forget(tree));
            }
            if (!Files.isDirectory(await(tree.loaded)) && !isFirst) {
                // The directory was deleted from outside while the worker was running.
                forget(tree);
                return use(key, parts, writer);
            }
            return tree;
        }

        public Manifest manifest() {
            return manifest;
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
                                    whileCached(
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
                            if (!whileCached(needed, () -> maker.accept(sink))) {
                                own.compiledFor.remove(name);
                            }
                        });
            }
        }

        /** Releases the code for eviction, without doing I/O. */
        @Override
        public void close() {
            synchronized (CodeCache.this) {
                held.forEach(tree -> tree.count(-1));
                held.clear();
            }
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

    /** Creates the directory of a tree, and reserves its space. */
    private interface Writer {
        void write(Tree tree) throws IOException;
    }

    /**
     * One unpacked archive, or several layers merged. Paths are never reused, so a deletion cannot
     * race with a load.
     */
    private final class Tree {
        /** The archive's {@link CodeKey}, or the list of merged trees. */
        private final Object key;

        private final List<Tree> parts;
        private final Path path = newPath();
        private final CompletableFuture<Path> loaded = new CompletableFuture<>();
        private final Set<String> compiledFor = ConcurrentHashMap.newKeySet();
        private final Set<String> derived = ConcurrentHashMap.newKeySet();
        private long unpackedBytes;
        private long size;
        private int users;

        Tree(final Object key, final List<Tree> parts) {
            this.key = key;
            this.parts = parts;
        }

        /**
         * Adds or removes a user. The parts become more recently used than the merged tree, so it
         * is evicted first. Otherwise its hard links would keep their files on the disk uncounted.
         */
        void count(final int change) {
            users += change;
            trees.replace(key, this, this);
            parts.forEach(part -> part.count(change));
        }
    }

    /** Creates a cache without touching the disk. No other cache may use the directory. */
    public CodeCache(final Path directory, final long mostBytes, final CodeSource source) {
        this.directory = directory.toAbsolutePath();
        this.mostBytes = mostBytes;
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
    public synchronized long bytes() {
        return bytes;
    }

    /** Deletes the code that no sandbox uses, and files left by an earlier process. */
    public void evictUnused() throws IOException {
        if (!Files.isWritable(directory)) {
            return;
        }
        prepare();
        final List<Tree> unused;
        synchronized (this) {
            unused = trees.values().stream().filter(tree -> tree.users == 0).toList();
            unused.forEach(this::forget);
        }
        for (final Tree tree : unused) {
            FileTrees.delete(tree.path);
        }
    }

    private Manifest manifest(final String tenant, final String digest) throws IOException {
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
            fill(fresh, () -> source.manifest(tenant, digest), () -> manifests.remove(key, fresh));
        }
        return await(known);
    }

    /** Completes the future with the work's result, or runs {@code undo} and fails the future. */
    private <T> void fill(
            final CompletableFuture<T> result, final Callable<T> work, final Runnable undo) {
        try {
            result.complete(work.call());
        } catch (final Exception | Error e) {
            synchronized (this) {
                undo.run();
            }
            result.completeExceptionally(e);
        }
    }

    private static <T> T await(final CompletableFuture<T> result) throws IOException {
        try {
            return result.join();
        } catch (final CompletionException e) {
            final Throwable cause = e.getCause();
            final boolean isLine =
                    cause instanceof BadCode
                            || cause instanceof IOException
                                    && !(cause instanceof FileSystemException);
            throw new IOException(
                    isLine ? cause.getMessage() : "its code can't be unpacked: " + cause, cause);
        }
    }

    private Path newPath() {
        return directory.resolve("code-" + UUID.randomUUID());
    }

    private Path write(final Tree tree, final Writer writer) throws IOException {
        boolean isWhole = false;
        try {
            prepare();
            writer.write(tree);
            isWhole = true;
            return tree.path;
        } catch (final FileSystemException local) {
            // The disk may be smaller than the cache's limit. The next attempt then has more space.
            evictUnused();
            throw new IOException(
                    "the worker cannot write the code to "
                            + directory
                            + ": "
                            + FileTrees.reason(local),
                    local);
        } finally {
            if (!isWhole && Files.exists(tree.path)) {
                FileTrees.delete(tree.path);
            }
        }
    }

    private void fetchAndUnpack(final CodeKey key, final Tree tree) throws IOException {
        final Path zip = Path.of(tree.path + ".zip");
        loaders.acquireUninterruptibly();
        try {
            source.download(key.tenant(), key.digest(), zip);
            tree.unpackedBytes = Archive.unpack(zip, tree.path, size -> makeRoom(tree, size));
        } finally {
            loaders.release();
            Files.deleteIfExists(zip);
        }
    }

    private void merge(final List<Tree> parts, final Tree tree) throws IOException {
        final List<Path> sources = parts.stream().map(part -> part.path).toList();
        loaders.acquireUninterruptibly();
        try {
            makeRoom(tree, LayerMerge.merge(sources, tree.path));
        } finally {
            loaders.release();
        }
    }

    /** Runs the work and returns true, unless one of the trees has been evicted. */
    private boolean whileCached(final List<Tree> needed, final Runnable work) {
        synchronized (this) {
            if (!trees.values().containsAll(needed)) {
                return false;
            }
            needed.forEach(tree -> tree.count(1));
        }
        try {
            work.run();
            return true;
        } finally {
            synchronized (this) {
                needed.forEach(tree -> tree.count(-1));
            }
        }
    }

    private void addBytecode(final Tree tree, final String name, final byte[] content)
            throws IOException {
        // A second block is for the directory that the file may need.
        final long size = content.length + 2L * ZipLayout.BLOCK;
        requireSpareRoom(tree, size);
        final Path file = Bytecode.prepareFile(tree.path, name);
        if (file != null) {
            makeRoom(tree, size);
            final Path partial = Path.of(newPath() + ".part");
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
        requireSpareRoom(tree, ZipLayout.BLOCK);
        final Path partial = Path.of(newPath() + ".part");
        try {
            try (OutputStream out = Files.newOutputStream(partial)) {
                content.writeTo(out);
            }
            final long length = Files.size(partial);
            if (length > 0) {
                requireSpareRoom(tree, length + ZipLayout.BLOCK);
                makeRoom(tree, length + ZipLayout.BLOCK);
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

    private void requireSpareRoom(final Tree tree, final long size) throws IOException {
        if (!canSpare(tree, size)) {
            throw new IOException("the code cache has no room to spare");
        }
    }

    /**
     * Compiled code only saves time, so it must leave half of the cache to code that has to start.
     */
    private synchronized boolean canSpare(final Tree tree, final long size) {
        return trees.containsValue(tree)
                && trees.values().stream()
                                        .filter(one -> one.users > 0)
                                        .mapToLong(one -> one.size)
                                        .sum()
                                + size
                        <= mostBytes / 2;
    }

    private void makeRoom(final Tree tree, final long size) throws IOException {
        for (final Tree evicted : reserve(tree, size)) {
            FileTrees.delete(evicted.path);
        }
    }

    private void prepare() throws IOException {
        synchronized (preparation) {
            if (!Files.isDirectory(directory)) {
                Files.setPosixFilePermissions(
                        Files.createDirectories(directory),
                        PosixFilePermissions.fromString("rwx------"));
            } else if (!isPrepared) {
                for (final Path left : FileTrees.list(directory)) {
                    if (OURS.matcher(left.getFileName().toString()).matches()) {
                        FileTrees.delete(left);
                    }
                }
            }
            isPrepared = true;
        }
    }

    /** Reserves space and returns the trees to delete for it. Evicts nothing if it cannot fit. */
    private synchronized List<Tree> reserve(final Tree tree, final long size) throws IOException {
        final List<Tree> evicted = new ArrayList<>();
        long staying = bytes;
        for (final Tree other : trees.values()) {
            if (staying + size > mostBytes && other.users == 0) {
                evicted.add(other);
                staying -= other.size;
            }
        }
        if (staying + size > mostBytes) {
            throw new IOException(
                    "its code needs %d KiB, and sandboxes use %d of %d KiB: raise berth.worker.code.cache"
                            .formatted(size >> 10, staying >> 10, mostBytes >> 10));
        }
        evicted.forEach(this::forget);
        tree.size += size;
        bytes += size;
        return evicted;
    }

    private synchronized void forget(final Tree tree) {
        if (trees.remove(tree.key, tree)) {
            bytes -= tree.size;
        }
    }
}
