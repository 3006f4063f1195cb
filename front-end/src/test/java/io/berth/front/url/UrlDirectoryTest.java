package io.berth.front.url;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.cell.FunctionName;
import io.berth.front.http.Json;
import io.berth.front.http.LambdaError;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class UrlDirectoryTest {
    private static final FunctionUrl URL =
            new FunctionUrl(new FunctionName("t", "", "f", "live"), "1");
    private static final UrlSettings PUBLIC = new UrlSettings(true, false, Json.object());

    private final Deque<Runnable> reads = new ArrayDeque<>();
    private Supplier<UrlSettings> cell = () -> PUBLIC;
    private long nowMs;
    private final UrlDirectory directory =
            new UrlDirectory(url -> cell.get(), () -> nowMs * 1_000_000, reads::add, reads::add);

    @Test
    void shouldReadOnceForManyAheadOfTimeAndTrustNothingForMoreThanASecond() {
        assertSame(directory.find(URL), directory.find(URL));
        reads.remove().run();
        assertEquals(PUBLIC, directory.find(URL).getNow(null));
        assertEquals(0, reads.size());
        nowMs = 999;
        assertEquals(PUBLIC, directory.find(URL).getNow(null));
        assertEquals(1, reads.size());
        nowMs = 1_000;
        final CompletableFuture<UrlSettings> late = directory.find(URL);
        cell = () -> null;
        reads.remove().run();
        assertNull(late.getNow(PUBLIC));
    }

    @Test
    void shouldNotKeepWhatWasReadBeforeAChange() {
        directory.find(URL);
        directory.forget(URL.function().withQualifier(null));
        reads.remove().run();
        assertFalse(directory.find(URL).isDone());
    }

    @Test
    void shouldAskAgainAfterAFailure() {
        cell =
                () -> {
                    throw LambdaError.service("no leader");
                };
        final CompletableFuture<UrlSettings> failed = directory.find(URL);
        reads.remove().run();
        assertTrue(failed.isCompletedExceptionally());
        assertFalse(directory.find(URL).isDone());
    }
}
