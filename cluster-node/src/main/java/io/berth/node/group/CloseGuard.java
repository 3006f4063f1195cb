package io.berth.node.group;

import io.berth.concurrent.BackgroundThread;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Detects a shutdown that hangs, which would leave a dead process holding its locks. */
final class CloseGuard {
    private CloseGuard() {}

    /** Runs {@code closing}, and runs {@code onHang} on another thread if it exceeds the limit. */
    static void close(final Runnable closing, final long limitMs, final Runnable onHang) {
        final CountDownLatch closed = new CountDownLatch(1);
        BackgroundThread.daemon("berth-close-watchdog", () -> watch(closed, limitMs, onHang))
                .start();
        try {
            closing.run();
        } finally {
            closed.countDown();
        }
    }

    private static void watch(
            final CountDownLatch closed, final long limitMs, final Runnable onHang) {
        try {
            if (!closed.await(limitMs, TimeUnit.MILLISECONDS)) {
                onHang.run();
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
