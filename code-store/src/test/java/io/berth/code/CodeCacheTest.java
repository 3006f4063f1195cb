package io.berth.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.Sha256;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        cache = new CodeCache(dir.resolve("cache"), 2 * ONE_FILE, this);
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

    private String deploy(final String entry) throws IOException {
        return put(Zips.manifest("shop", put(Files.readAllBytes(Zips.of(dir, entry)))).toBytes());
    }

    private CodeCache.Code acquire(final String digest) throws IOException {
        return cache.acquire("shop", digest);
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
