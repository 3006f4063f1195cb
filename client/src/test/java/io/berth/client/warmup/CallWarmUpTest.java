package io.berth.client.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
class CallWarmUpTest implements CallWarmUp.CallPath {
    private final AtomicLong realCalls = new AtomicLong();
    private final AtomicInteger calls = new AtomicInteger();
    private final Semaphore checks = new Semaphore(0);
    private final CompletableFuture<String> logged = new CompletableFuture<>();
    private volatile boolean isIdle;
    private volatile boolean fails;
    private volatile boolean isClosed;

    private CallWarmUp start(final int wanted) {
        return start(wanted, Duration.ZERO);
    }

    private CallWarmUp start(final int wanted, final Duration wait) {
        return new CallWarmUp(
                new WarmUpSettings(wanted, wait),
                () -> this,
                realCalls::get,
                () -> {
                    checks.release();
                    return isIdle;
                },
                logged::complete);
    }

    @Override
    public int callFor(final long durationNs) throws IOException {
        if (fails) {
            throw new IOException("injected");
        }
        calls.addAndGet(100);
        return 100;
    }

    @Override
    public void close() {
        isClosed = true;
    }

    @Test
    void shouldMakeOnlyTheFirstCallsUntilTheHostIsIdle() throws Exception {
        try (CallWarmUp warmUp = start(600)) {
            checks.acquire(3);
            assertTrue(warmUp.ready().isDone());
            assertEquals(CallWarmUp.FIRST_CALLS, calls.get());

            isIdle = true;
            assertEquals("warmed up with 600 internal calls", logged.get());
            assertTrue(isClosed);
        }
    }

    @Test
    void shouldMakeAllCallsBeforeItIsReadyIfItMayWait() throws Exception {
        try (CallWarmUp warmUp = start(1_000, WarmUpSettings.MAX_WAIT)) {
            warmUp.ready().get();
            assertEquals(1_000, calls.get());
        }
    }

    @Test
    void shouldStopWaitingWhenARealCallArrives() throws Exception {
        realCalls.set(1);
        try (CallWarmUp warmUp = start(1_000, WarmUpSettings.MAX_WAIT)) {
            warmUp.ready().get();
            assertEquals(CallWarmUp.FIRST_CALLS, calls.get());
        }
    }

    @Test
    void shouldEndWhenRealCallsHaveDoneItsWork() throws Exception {
        try (CallWarmUp warmUp = start(1_000)) {
            warmUp.ready().get();
            realCalls.set(600);

            assertEquals("warmed up with 400 internal calls", logged.get());
        }
    }

    @Test
    void shouldLetTheProcessServeAfterAFailure() throws Exception {
        fails = true;
        try (CallWarmUp warmUp = start(1_000)) {
            assertEquals("the warm-up ended early after 0 internal calls: injected", logged.get());
            assertTrue(warmUp.ready().isDone());
            assertTrue(isClosed);
        }
    }

    @Test
    void shouldOpenNothingIfItIsTurnedOff() {
        try (CallWarmUp warmUp = start(0)) {
            assertTrue(warmUp.ready().isDone());
        }
        assertFalse(isClosed);
    }

    @ParameterizedTest
    @CsvSource({"1, 71, true", "2, 71, true", "2, 69, false", "16, 10, true", "16, 8, false"})
    void shouldNeedMoreThanOneIdleCore(
            final int cores,
            final int idlePercent,
            final boolean isEnough,
            @TempDir final Path directory)
            throws IOException {
        final Path stat = directory.resolve("stat");
        final String text = "cpu  %s 0 0 %s 0 0 0 0 0 0\n" + "cpuN 0\n".repeat(cores) + "intr 0\n";
        final IdleCores idle = new IdleCores(stat);
        assertFalse(idle.wereEnough());
        Files.writeString(stat, text.formatted(0, 9_000));
        idle.wereEnough();

        Files.writeString(stat, text.formatted(100 - idlePercent, 9_000 + idlePercent));
        assertEquals(isEnough, idle.wereEnough());
    }
}
