package io.berth.bench.peers.replica;

import io.berth.concurrent.BackgroundThread;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * A server's link to its parent process. It prints reports, watches for a file that requests state
 * digests, and stops the server on a shutdown signal or when the parent exits.
 */
public final class ServerConsole implements AutoCloseable {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CLOSE_TIMEOUT_S = 5;

    private final PrintStream out;
    private final Path markFile;
    private final Runnable onMark;
    private final Optional<ProcessHandle> starter = ProcessHandle.current().parent();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isRunning = true;

    /**
     * Whenever {@code markFile} appears, a background thread deletes it and runs {@code onMark}.
     */
    public ServerConsole(final PrintStream out, final Path markFile, final Runnable onMark) {
        this.out = out;
        this.markFile = markFile;
        this.onMark = onMark;
        Runtime.getRuntime().addShutdownHook(new Thread(this::end, "peer-end"));
        BackgroundThread.daemon("peer-console", this::watch).start();
    }

    /** Returns the idle strategy that a Berth node uses in its profile for small machines. */
    public static IdleStrategy idleStrategy() {
        return new BackoffIdleStrategy(
                1, 5, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100));
    }

    public void report(final String line) {
        out.println(line);
    }

    public boolean isRunning() {
        return isRunning;
    }

    private void watch() {
        while (isRunning && starter.map(ProcessHandle::isAlive).orElse(true)) {
            try {
                if (Files.deleteIfExists(markFile)) {
                    onMark.run();
                }
            } catch (final IOException ex) {
                report(ServerReport.FAULT + ex.getMessage());
            }
            LockSupport.parkNanos(LOOK_NS);
        }
        isRunning = false;
    }

    private void end() {
        isRunning = false;
        try {
            closed.await(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** Signals that the server has closed its resources, so that the JVM may exit. */
    @Override
    public void close() {
        isRunning = false;
        closed.countDown();
    }
}
