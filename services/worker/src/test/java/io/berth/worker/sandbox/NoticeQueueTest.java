package io.berth.worker.sandbox;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.transport.ParkingWaiter;
import io.berth.transport.Waiter;
import io.berth.worker.protocol.SandboxListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NoticeQueueTest {
    private static final long SANDBOX = 7;

    private final Waiter waiter = new ParkingWaiter();
    private final NoticeQueue notices = new NoticeQueue(waiter::wake, line -> {});

    @Test
    void shouldWakeTheWorkersThreadFromItsWait() throws Exception {
        final Started started = new Started();
        final CompletableFuture<Thread> taker = new CompletableFuture<>();
        final CompletableFuture<Long> waitedNs =
                CompletableFuture.supplyAsync(
                        () -> {
                            notices.drain(() -> 0, started, gone -> {});
                            taker.complete(Thread.currentThread());
                            final long fromNs = System.nanoTime();
                            while (notices.drain(() -> 0, started, gone -> {}) == 0) {
                                waiter.await(TimeUnit.SECONDS.toNanos(20));
                            }
                            return System.nanoTime() - fromNs;
                        });

        final Thread waiting = taker.get(10, TimeUnit.SECONDS);
        assertTimeoutPreemptively(
                Duration.ofSeconds(10),
                () -> {
                    while (waiting.getState() != Thread.State.TIMED_WAITING) {
                        Thread.onSpinWait();
                    }
                });
        notices.started(SANDBOX);

        assertTrue(waitedNs.get(30, TimeUnit.SECONDS) < TimeUnit.SECONDS.toNanos(15));
        assertEquals(SANDBOX, started.sandboxId);
    }

    @Test
    void shouldBringAllThatSandboxesSayInTheirOrder() throws Exception {
        final int sandboxes = 4;
        final int each = 20_000;
        final List<CompletableFuture<Void>> tellers = new ArrayList<>();
        for (int i = 0; i < sandboxes; i++) {
            final long first = (long) i * each;
            tellers.add(
                    CompletableFuture.runAsync(
                            () -> {
                                for (int said = 0; said < each; said++) {
                                    notices.started(first + said);
                                }
                            }));
        }
        final int[] heard = new int[sandboxes];
        final Started started =
                new Started() {
                    @Override
                    public void onSandboxStarted(final long nowNs, final long id) {
                        assertEquals(heard[(int) (id / each)]++, id % each);
                    }
                };
        final CompletableFuture<Void> all =
                CompletableFuture.allOf(tellers.toArray(CompletableFuture[]::new));
        while (!all.isDone()) {
            notices.drain(() -> 0, started, gone -> {});
        }
        all.get();
        notices.drain(() -> 0, started, gone -> {});
        assertArrayEquals(new int[] {each, each, each, each}, heard);
    }

    @Test
    void shouldDateEachNoticeWhenItIsDelivered() {
        final List<Long> timesNs = new ArrayList<>();
        notices.started(1);
        notices.started(2);

        notices.drain(
                () -> 1_000L * timesNs.size(),
                new Started() {
                    @Override
                    public void onSandboxStarted(final long nowNs, final long id) {
                        timesNs.add(nowNs);
                    }
                },
                gone -> {});

        assertEquals(List.of(0L, 1_000L), timesNs);
    }

    private static class Started implements SandboxListener {
        private long sandboxId;

        @Override
        public void onSandboxStarted(final long nowNs, final long id) {
            sandboxId = id;
        }

        @Override
        public void onSandboxStartFailed(final long nowNs, final long id) {}

        @Override
        public void onSandboxStopped(final long nowNs, final long id) {}

        @Override
        public void onRunEnded(
                final long nowNs,
                final long id,
                final int sandboxSlot,
                final long token,
                final boolean returned,
                final byte[] result) {}
    }
}
