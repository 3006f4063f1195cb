package io.berth.code;

import io.berth.control.Sha256;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/**
 * A size-limited cache of unpacked code on a worker's disk. Code that no sandbox uses is evicted in
 * LRU order. Environment variables stay in memory only. Files left by an earlier process are not
 * trusted, and are deleted on first use. Thread-safe.
 */
public final class CodeCache {
    private static final int MAX_MANIFESTS = 256;
    private static final Pattern OURS = Pattern.compile("code-[0-9a-f-]{36}(\\.zip)?");

    private final Path directory;
    private final long mostBytes;
    private final CodeSource source;

    /** Limits concurrent loads, each of which keeps a zip on disk and its entry list in memory. */
    private final Semaphore loaders = new Semaphore(2, true);

    private final Object preparation = new Object();
    private boolean isPrepared;

    // Guarded by this, which is never held during I/O. Both maps are in LRU order.
    private final Map<CodeKey, CompletableFuture<Manifest>> manifests =
            new LinkedHashMap<>(16, 0.75f, true);
    private final Map<CodeKey, Tree> trees = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** A sandbox's handle on cached code. The directory is not evicted until this is closed. */
    public final class Code implements AutoCloseable {
        private final Manifest manifest;
        private final Tree tree;
        private final boolean isFirst;
        private boolean isClosed;

        private Code(final Manifest manifest) {
            this.manifest = manifest;
            final CodeKey key = new CodeKey(manifest.tenant(), manifest.archive());
            synchronized (CodeCache.this) {
                isFirst = !trees.containsKey(key);
                tree = trees.computeIfAbsent(key, Tree::new);
                tree.users++;
            }
        }

        public Manifest manifest() {
            return manifest;
        }

        /** Returns the code's directory, which sandboxes share and must not modify. */
        public Path directory() {
            return tree.path;
        }

        /** Releases the code for eviction, without doing I/O. */
        @Override
        public void close() {
            synchronized (CodeCache.this) {
                if (!isClosed) {
                    isClosed = true;
                    tree.users--;
                    trees.replace(tree.key, tree, tree); // marks it as recently used
                }
            }
        }
    }

    /** One unpacked archive. Paths are never reused, so a deletion cannot race with a load. */
    private final class Tree {
        private final CodeKey key;
        private final Path path = directory.resolve("code-" + UUID.randomUUID());
        private final CompletableFuture<Path> loaded = new CompletableFuture<>();
        private long size;
        private int users;

        Tree(final CodeKey key) {
            this.key = key;
        }
    }

    /** Creates a cache without touching the disk. No other cache may use the directory. */
    public CodeCache(final Path directory, final long mostBytes, final CodeSource source) {
        this.directory = directory.toAbsolutePath();
        this.mostBytes = mostBytes;
        this.source = source;
    }

    /**
     * Returns a function's code, first fetching, verifying and unpacking it if it is not cached.
     * Concurrent callers share one load.
     *
     * @param digest the digest of the manifest.
     * @throws IOException with a one-line reason why the function cannot start.
     */
    public Code acquire(final String tenant, final String digest) throws IOException {
        final Code code = new Code(manifest(tenant, digest));
        if (code.isFirst) {
            fill(code.tree.loaded, () -> load(code.tree), () -> forget(code.tree));
        }
        if (!Files.isDirectory(await(code.tree.loaded)) && !code.isFirst) {
            // The directory was deleted from outside while the worker was running.
            forget(code.tree);
            return acquire(tenant, digest);
        }
        return code;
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

    private Path load(final Tree tree) throws IOException {
        try {
            return fetchAndUnpack(tree);
        } catch (final FileSystemException local) {
            // The disk may be smaller than the cache's limit. The next attempt then has more space.
            evictUnused();
            throw new IOException(
                    "the worker cannot write the code to "
                            + directory
                            + ": "
                            + FileTrees.reason(local),
                    local);
        }
    }

    private Path fetchAndUnpack(final Tree tree) throws IOException {
        prepare();
        final Path zip = Path.of(tree.path + ".zip");
        boolean isWhole = false;
        loaders.acquireUninterruptibly();
        try {
            source.download(tree.key.tenant(), tree.key.digest(), zip);
            Archive.unpack(
                    zip,
                    tree.path,
                    size -> {
                        for (final Tree evicted : reserve(tree, size)) {
                            FileTrees.delete(evicted.path);
                        }
                    });
            isWhole = true;
            return tree.path;
        } finally {
            loaders.release();
            Files.deleteIfExists(zip);
            if (!isWhole) {
                FileTrees.delete(tree.path);
            }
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
        tree.size = size;
        bytes += size;
        return evicted;
    }

    private synchronized void forget(final Tree tree) {
        if (trees.remove(tree.key, tree)) {
            bytes -= tree.size;
        }
    }
}
