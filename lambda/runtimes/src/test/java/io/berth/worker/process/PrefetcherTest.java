package io.berth.worker.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.requests.CodeHint;
import io.berth.worker.sandbox.SandboxHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefetcherTest {
    private static final long MAX_ZIP_BYTES = 1_000;

    private final List<Runnable> queued = new ArrayList<>();
    private final List<String> prepared = new ArrayList<>();
    private final Prefetcher prefetcher =
            new Prefetcher(this::expect, MAX_ZIP_BYTES * Prefetcher.CACHE_SHARE, queued::add);

    private void expect(final String code, final int memoryMb) throws IOException {
        if (code.endsWith("lost")) {
            throw new IOException("no node has it");
        }
        prepared.add(code + " " + memoryMb);
    }

    private void hint(final String digest, final long zipBytes) throws IOException {
        prefetcher
                .answer(CodeHint.encode(List.of(new CodeHint("acme", digest, 256, zipBytes))))
                .join();
    }

    @Test
    void shouldPrepareSmallCodeOnceAndGoOnAfterAFailure() throws IOException {
        hint("lost", 1);
        hint("large", MAX_ZIP_BYTES + 1);
        hint("small", MAX_ZIP_BYTES);
        hint("small", MAX_ZIP_BYTES);
        assertEquals(List.of(), prepared);

        queued.forEach(Runnable::run);

        assertEquals(List.of("acme/small 256"), prepared);
    }

    @Test
    void shouldDropHintsOnlyWhileTooManyWait() throws IOException {
        for (int i = 0; i <= Prefetcher.MAX_WAITING; i++) {
            hint("f" + i, 1);
        }
        assertEquals(Prefetcher.MAX_WAITING, queued.size());

        queued.remove(0).run();
        hint("f0", 1);

        assertEquals(Prefetcher.MAX_WAITING, queued.size());
    }

    @Test
    void shouldRefuseATruncatedRequest() {
        assertTrue(prefetcher.answer(new byte[] {0, 9, 0}).isCompletedExceptionally());
    }

    @Test
    void shouldFindTheClassesOfAStart() throws IOException {
        assertTrue(StartClasses.names().contains(RuntimeSession.class.getName()));
        assertTrue(StartClasses.names().contains(SandboxHost.class.getName()));
    }
}
