package io.berth.front.url;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.aws.FunctionName;
import io.berth.client.protocol.LeaderContact;
import io.berth.front.http.LambdaError;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.lookup.MissBudget;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class UrlDirectoryTest {
    private static final FunctionUrl URL =
            new FunctionUrl(new FunctionName("t", "", "f", "live"), "1");
    private static final UrlSettings PUBLIC = new UrlSettings(true, false, null);

    private final Deque<Runnable> reads = new ArrayDeque<>();
    private Supplier<UrlSettings> cell = () -> PUBLIC;
    private long nowMs;
    private final UrlDirectory directory =
            new UrlDirectory(
                    this::read,
                    new LeaderWatch(() -> LeaderContact.NONE, () -> nowMs * 1_000_000),
                    tenant -> reads::add,
                    tenant -> reads::add);
    private int readCount;

    private UrlDirectory.Entry read(final FunctionName function) {
        readCount++;
        final UrlSettings settings = function.name().equals("f") ? cell.get() : null;
        return settings == null ? null : new UrlDirectory.Entry("1", settings);
    }

    private static FunctionUrl url(final String tenant, final String name, final String id) {
        return new FunctionUrl(new FunctionName(tenant, "", name, "live"), id);
    }

    private UrlSettings findNow(final FunctionUrl url) {
        final CompletableFuture<UrlSettings> answer = directory.find(url);
        runReads();
        return answer.join();
    }

    private void runReads() {
        while (!reads.isEmpty()) {
            reads.remove().run();
        }
    }

    @Test
    void shouldReadOnceForManyAheadOfTimeAndTrustNothingForMoreThanASecond() {
        directory.find(URL);
        directory.find(URL);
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

    @Test
    void shouldReadAFunctionOnceForAllWrongIdsEvenIfItHasNoUrl() {
        for (int i = 2; i < 500; i++) {
            assertNull(findNow(url("t", "f", "" + i)));
            assertNull(findNow(url("t", "none", "" + i)));
        }
        assertEquals(PUBLIC, findNow(URL));
        assertEquals(2, readCount);
    }

    @Test
    void shouldLimitMissesAndStillFindKnownUrlsAndNewOnesOfOtherTenants() {
        directory.addTenants(Set.of("other"));
        findNow(URL);
        nowMs = 5_000;
        for (int i = 0; i < 500; i++) {
            directory.find(url("t", "guess" + i, "1"));
            directory.find(url("guess" + i, "none", "1"));
        }
        runReads();

        assertEquals(1 + 2 * MissBudget.BURST, readCount);
        final FunctionUrl guess = url("t", "guess", "1");
        assertEquals(429, assertThrows(LambdaError.class, () -> directory.find(guess)).status());
        assertEquals(PUBLIC, findNow(URL));
        directory.forget(URL.function());
        assertEquals(PUBLIC, findNow(URL));
        assertEquals(PUBLIC, findNow(url("other", "f", "1")));
        nowMs += 1_000 / MissBudget.PER_SECOND;
        assertNull(findNow(guess));
    }

    @Test
    void shouldBeInUseForMinutesAfterAUrlWasFound() {
        findNow(url("t", "none", "1"));
        assertFalse(directory.isInUse());
        findNow(URL);
        nowMs = 299_000;
        assertTrue(directory.isInUse());
        nowMs = 300_000;
        assertFalse(directory.isInUse());
    }
}
