package io.berth.packaging;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.CodeSource;
import io.berth.code.FileTrees;
import io.berth.manifest.Layer;
import io.berth.manifest.Manifest;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class CodeCacheTest implements CodeSource {
    private static final int ONE_FILE = 4_097;

    @TempDir private Path dir;
    private final Map<String, byte[]> stored = new ConcurrentHashMap<>();
    private final AtomicInteger downloads = new AtomicInteger();
    private volatile CompletableFuture<Void> line = CompletableFuture.completedFuture(null);
    private final Semaphore begun = new Semaphore(0);
    private CodeCache cache;
    private boolean isDiskFull;

    @BeforeEach
    void open() {
        cache = new CodeCache(dir.resolve("cache"), 2 * ONE_FILE, 0, this);
    }

    @Override
    public byte[] get(final String tenant, final String digest) throws IOException {
        return Optional.ofNullable(stored.get(digest))
                .orElseThrow(() -> new IOException("no node"));
    }

    @Override
    public void download(final String tenant, final String digest, final Path file)
            throws IOException {
        downloads.incrementAndGet();
        begun.release();
        line.join();
        if (isDiskFull) {
            throw new FileSystemException(file.toString(), null, "No space left on device");
        }
        Files.write(file, get(tenant, digest));
    }

    private String put(final byte[] bytes) {
        stored.put(Sha256.of(bytes), bytes);
        return Sha256.of(bytes);
    }

    private Layer layer(final Path zip) throws IOException {
        return new Layer("tools", 1, put(Files.readAllBytes(zip)), Files.size(zip));
    }

    private Layer layer(final String... entries) throws IOException {
        return layer(Zips.of(dir, entries));
    }

    private String deploy(final String entry, final Layer... layers) throws IOException {
        final Manifest manifest =
                Zips.manifest("shop", put(Files.readAllBytes(Zips.of(dir, entry))));
        return put(
                manifest.with(manifest.options().with(draft -> draft.layers = List.of(layers)))
                        .toBytes());
    }

    private CodeCache.Code acquire(final String digest) throws IOException {
        return cache.acquire("shop", digest);
    }

    private static List<String> filesOf(final Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS))
                    .map(file -> root.relativize(file) + (Files.isSymbolicLink(file) ? "@" : ""))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void shouldUnpackALayerOnceAndLetLaterLayersOverrideIt() throws IOException {
        cache = new CodeCache(dir.resolve("cache"), 1 << 20, 0, this);
        final Layer base = layer("lib/a", "bin/tool 644", "gone/file");
        final Layer top = layer("lib/b", "bin/tool 755", "gone");

        final Path alone = acquire(deploy("a", base)).layers();
        final Path merged = acquire(deploy("b", base, top)).layers();

        assertEquals(List.of("bin/tool", "gone", "lib/a", "lib/b"), filesOf(merged));
        assertTrue(Files.isExecutable(merged.resolve("bin/tool")));
        assertTrue(Files.isSameFile(alone.resolve("lib/a"), merged.resolve("lib/a")));
        assertEquals(merged, acquire(deploy("c", base, top)).layers());
        assertEquals(5, downloads.get());
        assertEquals(
                List.of("bin/tool", "gone/file", "lib/a", "lib/b"),
                filesOf(acquire(deploy("d", top, base)).layers()));
        assertNull(acquire(deploy("e")).layers());
    }

    @Test
    void shouldNotLetALayerRedirectOrChangeTheFilesOfAnother() throws IOException {
        cache = new CodeCache(dir.resolve("cache"), 1 << 20, 0, this);
        final Layer linking = layer("own/file", "lib -> own", "one -> own/file");
        final Layer plain = layer("lib/file", "lib/more", "one");
        final Path shared = acquire(deploy("a", linking)).layers();

        assertEquals(
                List.of("lib/file", "lib/more", "one", "own/file"),
                filesOf(acquire(deploy("b", linking, plain)).layers()));
        assertEquals(
                List.of("lib@", "one@", "own/file"),
                filesOf(acquire(deploy("c", plain, linking)).layers()));
        assertEquals(
                List.of("lib/last", "one@", "own/file"),
                filesOf(acquire(deploy("d", plain, linking, layer("lib/last"))).layers()));
        assertEquals(List.of("lib@", "one@", "own/file"), filesOf(shared));
        assertEquals(
                List.of("lib/file", "lib/more", "one"),
                filesOf(acquire(deploy("f", plain)).layers()));
        assertEquals(
                "layer tools:1: link 'up' leads out of the code, to ..: put a copy in its place",
                assertThrows(IOException.class, () -> acquire(deploy("e", layer("f", "up -> .."))))
                        .getMessage());
    }

    @Test
    void shouldEvictMergedLayersBeforeTheirPartsAndReleaseAllAfterAFailure() throws IOException {
        cache = new CodeCache(dir.resolve("cache"), 5 * ONE_FILE, 0, this);
        final CodeCache.Code code = acquire(deploy("a", layer("b"), layer("c")));
        final String other = deploy("d", layer("e"));
        assertThrows(IOException.class, () -> acquire(other));
        code.close();

        acquire(other).close();
        acquire(deploy("f")).close();

        assertFalse(Files.exists(code.layers()));
        assertEquals(5 * ONE_FILE, cache.bytes());
        assertEquals(5, FileTrees.list(dir.resolve("cache")).size());
        assertThrows(IOException.class, () -> acquire(deploy("g", layer("h"), layer("../i"))));
        cache.evictUnused();
        assertEquals(0, cache.bytes());
        assertEquals(List.of(), FileTrees.list(dir.resolve("cache")));
    }

    @Test
    void shouldTakeOnlyBytecodeBesideSourcesFromACompiler() throws IOException {
        cache = new CodeCache(dir.resolve("cache"), 1 << 20, 0, this);
        final Path outside = Files.createFile(dir.resolve("outside.py"));
        final CodeCache.Code code =
                acquire(
                        deploy(
                                "app",
                                layer("a.py", "lib/b.py", "lib/__pycache__ -> ..", "alias -> .")));
        final long before = cache.bytes();
        final List<String> names =
                List.of(
                        "__pycache__/a.cpython-312.pyc",
                        "a.py",
                        "__pycache__/missing.cpython-312.pyc",
                        "lib/__pycache__/b.cpython-312.pyc",
                        "alias/__pycache__/a.cpython-311.pyc",
                        "../../__pycache__/outside.cpython-312.pyc",
                        dir + "/__pycache__/outside.cpython-312.pyc");
        final List<Path> compiled = new ArrayList<>();
        final CodeCache.Compiler hostile =
                (sources, sink) -> {
                    compiled.add(sources);
                    names.forEach(name -> assertDoesNotThrow(() -> sink.add(name, new byte[3])));
                    assertThrows(
                            IOException.class, () -> sink.add(names.get(0), new byte[1 << 19]));
                };

        code.compileOnce("python", Runnable::run, hostile);
        code.compileOnce("python", Runnable::run, hostile);

        assertEquals(List.of(code.directory(), code.layers()), compiled);
        assertEquals(
                List.of(
                        "__pycache__/a.cpython-312.pyc",
                        "a.py",
                        "alias@",
                        "lib/__pycache__@",
                        "lib/b.py"),
                filesOf(code.layers()));
        assertEquals("x", Files.readString(code.layers().resolve("a.py")));
        assertFalse(Files.exists(outside.resolveSibling("__pycache__")));
        assertEquals(before + 3 + 2 * ZipLayout.BLOCK, cache.bytes());
        code.close();
        cache.evictUnused();
        code.compileOnce("another", Runnable::run, hostile);
        assertEquals(2, compiled.size());
        assertEquals(0, cache.bytes());
    }

    @Test
    void shouldAddADerivedFileOnceAndOnlyForItsTenant() throws IOException {
        cache = new CodeCache(dir.resolve("cache"), 1 << 20, 0, this);
        final CodeCache.Code code = acquire(deploy("app", layer("lib")));
        final String copy = put(Zips.manifest("other", code.manifest().archive()).toBytes());
        final long before = cache.bytes();
        final List<Runnable> queue = new ArrayList<>();
        final CodeCache.Content content =
                out -> {
                    out.write(new byte[3]);
                    cache.evictUnused();
                    assertEquals(List.of("app"), filesOf(code.directory()));
                    assertEquals(List.of("lib"), filesOf(code.layers()));
                };

        code.deriveOnce(".fast", queue::add, sink -> assertDoesNotThrow(() -> sink.add(content)));
        code.deriveOnce(".fast", queue::add, sink -> {});
        code.close();
        assertFalse(code.hasDerived(".fast"));
        assertEquals(1, queue.size());
        queue.get(0).run();

        assertTrue(code.hasDerived(".fast"));
        assertEquals(3, Files.size(code.directory().resolve(".fast")));
        assertEquals(before + 3 + ZipLayout.BLOCK, cache.bytes());
        try (CodeCache.Code ofOther = cache.acquire("other", copy)) {
            assertFalse(ofOther.hasDerived(".fast"));
            assertEquals(List.of("app"), filesOf(ofOther.directory()));
        }
        cache.evictUnused();
        assertEquals(0, cache.bytes());
    }

    @Test
    void shouldKeepNoDerivedFileThatIsEmptyBrokenOrTooLarge() throws IOException {
        cache = new CodeCache(dir.resolve("cache"), 1 << 20, 0, this);
        final CodeCache.Code code = acquire(deploy("app"));
        final CodeCache.Content broken =
                out -> {
                    out.write(1);
                    throw new IOException("killed");
                };

        code.deriveOnce(
                ".fast",
                Runnable::run,
                sink -> {
                    assertDoesNotThrow(() -> sink.add(out -> {}));
                    assertThrows(IOException.class, () -> sink.add(broken));
                    assertThrows(
                            IOException.class, () -> sink.add(out -> out.write(new byte[1 << 19])));
                });

        assertFalse(code.hasDerived(".fast"));
        assertEquals(List.of(code.directory()), FileTrees.list(dir.resolve("cache")));
        assertEquals(List.of("app"), filesOf(code.directory()));
        assertEquals(ONE_FILE, cache.bytes());
    }

    @Test
    void shouldRefuseCodeAndLayersThatAreTooLargeTogether() throws IOException {
        cache = new CodeCache(dir.resolve("cache"), 1 << 30, 0, this);
        try (RandomAccessFile file = new RandomAccessFile(dir.resolve("zeros").toFile(), "rw")) {
            file.setLength(Archive.MAX_UNPACKED_BYTES / 5);
        }
        final Layer fifth =
                layer(new SourceTree(dir.resolve("zeros")).pack(dir.resolve("zip")).file());

        assertTrue(
                assertThrows(
                                IOException.class,
                                () -> acquire(deploy("a", fifth, fifth, fifth, fifth, fifth)))
                        .getMessage()
                        .startsWith("its code and layers together exceed 250 MB"));
        assertEquals(
                List.of("zeros"),
                filesOf(acquire(deploy("a", fifth, fifth, fifth, fifth)).layers()));
    }

    @Test
    void shouldFetchOnceForAllAndHoldUpNoOtherFunction() throws Exception {
        final String cached = deploy("a");
        final String slow = deploy("b");
        acquire(cached);
        line = new CompletableFuture<>();
        final ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            final Future<CodeCache.Code> one = threads.submit(() -> acquire(slow));
            final Future<CodeCache.Code> two = threads.submit(() -> acquire(slow));
            begun.acquire(2);
            assertEquals("x", Files.readString(acquire(cached).directory().resolve("a")));
            line.complete(null);
            assertEquals(one.get().directory(), two.get().directory());
            assertEquals(2, downloads.get());
        } finally {
            line.complete(null);
            threads.shutdown();
        }
    }

    @Test
    void shouldEvictTheLongestUnusedAndNothingInUse() throws IOException {
        final String first = deploy("a");
        final CodeCache.Code a = acquire(first);
        final CodeCache.Code b = acquire(deploy("b"));
        final String third = deploy("c");
        try (CodeCache.Code again = acquire(first)) {
            again.close();
        }
        assertTrue(
                assertThrows(IOException.class, () -> acquire(third))
                        .getMessage()
                        .contains("berth.worker.code.cache"));

        b.close();
        a.close();

        assertEquals(
                Set.of(a.directory(), acquire(third).directory()),
                Set.copyOf(FileTrees.list(dir.resolve("cache"))));
        assertEquals(2 * ONE_FILE, cache.bytes());
    }

    @Test
    void shouldKeepNothingOfAFailureAndTryAnew() throws IOException {
        final String digest = deploy("a");
        assertThrows(IOException.class, () -> cache.acquire("other", digest));
        for (final String wrong : List.of("../x", deploy("../a"), put(new byte[3]))) {
            assertThrows(IOException.class, () -> acquire(wrong));
        }
        final byte[] away = stored.remove(digest);
        assertEquals(
                "no node", assertThrows(IOException.class, () -> acquire(digest)).getMessage());
        put(away);

        assertEquals(List.of(acquire(digest).directory()), FileTrees.list(dir.resolve("cache")));
    }

    @Test
    void shouldNameItsDirectoryAndEvictUnusedCodeIfTheDiskIsFull() throws IOException {
        final CodeCache.Code used = acquire(deploy("a"));
        acquire(deploy("b")).close();
        isDiskFull = true;
        assertEquals(
                "the worker cannot write the code to "
                        + dir.resolve("cache")
                        + ": No space left on device",
                assertThrows(IOException.class, () -> acquire(deploy("c"))).getMessage());
        assertEquals(List.of(used.directory()), FileTrees.list(dir.resolve("cache")));
        assertEquals(ONE_FILE, cache.bytes());
    }

    @Test
    void shouldOutliveACleanerAndClearOnlyItsPredecessor() throws IOException {
        final String digest = deploy("a");
        acquire(digest);
        FileTrees.delete(dir.resolve("cache"));
        assertTrue(Files.exists(acquire(digest).directory().resolve("a")));
        final Path foreign = Files.createFile(dir.resolve("cache/code-of-ours.jar"));

        open();

        assertEquals(
                Set.of(foreign, acquire(digest).directory()),
                Set.copyOf(FileTrees.list(dir.resolve("cache"))));
    }
}
