package io.berth.worker.runtime;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs background work one piece at a time, each a second after the start that asked for it and
 * when a core is idle. A busy host gains most from compiled code, so no piece waits for long.
 */
final class IdleQueue implements Executor {
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_DELAY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Path LOAD = Path.of("/proc/loadavg");

    private final Executor thread =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.MINUTES,
                    new LinkedBlockingQueue<>(),
                    new DefaultThreadFactory("berth-compiler", true));

    @Override
    public void execute(final Runnable work) {
        final long askedNs = System.nanoTime();
        thread.execute(
                () -> {
                    while (!isDue(System.nanoTime() - askedNs)) {
                        LockSupport.parkNanos(POLL_NS);
                    }
                    work.run();
                });
    }

    private static boolean isDue(final long waitedNs) {
        return waitedNs >= MAX_DELAY_NS || waitedNs >= DELAY_NS && hasIdleCore();
    }

    /** The fourth field counts the runnable threads, including this one. */
    private static boolean hasIdleCore() {
        try {
            final int runnable = Integer.parseInt(Files.readString(LOAD).split("[ /]")[3]);
            return runnable <= Runtime.getRuntime().availableProcessors();
        } catch (final IOException | RuntimeException notLinux) {
            return true;
        }
    }
}
