package io.berth.packaging;

import io.berth.code.FileTrees;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/**
 * Directories on a worker's disk within a size limit. Unused ones are evicted in LRU order.
 * Thread-safe.
 */
final class TreeCache {
    private static final Pattern OURS =
            Pattern.compile("code-[0-9a-f-]{36}(\\.zip|\\.pyc|\\.part)?");

    private final Path directory;
    private final long mostBytes;
    private final String setting;

    /** Limits concurrent loads and merges, which need uncounted disk space and a list of files. */
    private final Semaphore loaders = new Semaphore(2, true);

    private final Object preparation = new Object();
    private boolean isPrepared;

    // Guarded by this, which is never held during I/O. The map is in LRU order.
    private final Map<Object, Tree> trees = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** Creates the directory of a tree, and reserves its space. */
    interface Writer {
        void write(Tree tree) throws IOException;
    }

    /**
     * One unpacked archive, or several layers merged. Paths are never reused, so a deletion cannot
     * race with a load.
     */
    final class Tree {
        /** Identifies the content and its tenant. */
        private final Object key;

        private final List<Tree> parts;
        final Path path = newPath();
        private final CompletableFuture<Path> loaded = new CompletableFuture<>();
        final Set<String> compiledFor = ConcurrentHashMap.newKeySet();
        final Set<String> derived = ConcurrentHashMap.newKeySet();
        long unpackedBytes;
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

    /** The trees of one user, which are not evicted until this is closed. */
    final class Holder implements AutoCloseable {
        private final List<Tree> held = new ArrayList<>();

        /** Returns a tree, which the first of concurrent callers writes. */
        Tree use(final Object key, final List<Tree> parts, final Writer writer) throws IOException {
            final boolean isFirst;
            final Tree tree;
            synchronized (TreeCache.this) {
                isFirst = !trees.containsKey(key);
                tree = trees.computeIfAbsent(key, absent -> new Tree(key, parts));
                tree.count(1);
                held.add(tree);
            }
            if (isFirst) {
                SharedLoad.fill(tree.loaded, () -> write(tree, writer), () -> forget(tree));
            }
            if (!Files.isDirectory(SharedLoad.await(tree.loaded)) && !isFirst) {
                // The directory was deleted from outside while the worker was running.
                forget(tree);
                return use(key, parts, writer);
            }
            return tree;
        }

        @Override
        public void close() {
            synchronized (TreeCache.this) {
                held.forEach(tree -> tree.count(-1));
                held.clear();
            }
        }
    }

    /**
     * @param setting the configuration key of the limit.
     */
    TreeCache(final Path directory, final long mostBytes, final String setting) {
        this.directory = directory.toAbsolutePath();
        this.mostBytes = mostBytes;
        this.setting = setting;
    }

    /** Returns the disk space that counts against the cache's limit. */
    synchronized long bytes() {
        return bytes;
    }

    /** Deletes the code that no sandbox uses, and files left by an earlier process. */
    void evictUnused() throws IOException {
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

    Path newPath() {
        return directory.resolve("code-" + UUID.randomUUID());
    }

    private Path write(final Tree tree, final Writer writer) throws IOException {
        boolean isWhole = false;
        loaders.acquireUninterruptibly();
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
            loaders.release();
            if (!isWhole && Files.exists(tree.path)) {
                FileTrees.delete(tree.path);
            }
        }
    }

    /** Runs the work and returns true, unless one of the trees has been evicted. */
    boolean whileCached(final List<Tree> needed, final Runnable work) {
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

    void requireSpareRoom(final Tree tree, final long size) throws IOException {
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

    void makeRoom(final Tree tree, final long size) throws IOException {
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
                    "its code needs %d KiB, and sandboxes use %d of %d KiB: raise %s"
                            .formatted(size >> 10, staying >> 10, mostBytes >> 10, setting));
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
