package io.berth.link;

import io.berth.concurrent.BackgroundThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * The one thread of a process that connects, accepts and negotiates links. A handshake takes
 * milliseconds, and most of a second in a new JVM, which no duty cycle can spare. The thread runs
 * only while it has something to watch.
 */
final class Handshakes {
    /** Receives what TLS decrypts during a handshake, which is nothing. */
    static final ByteBuffer SCRATCH = ByteBuffer.allocate(LinkLoop.RECORD_LENGTH);

    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Queue<Consumer<Handshakes>> TASKS = new ArrayDeque<>();

    private static Handshakes running;

    final Selector selector;

    private final List<Handshake> attempts = new ArrayList<>();

    private Handshakes() {
        try {
            selector = Selector.open();
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Runs the task on the thread. Thread-safe. */
    static synchronized void execute(final Consumer<Handshakes> task) {
        if (running == null) {
            running = new Handshakes();
            BackgroundThread.daemon("berth-handshakes", running::run).start();
        }
        TASKS.add(task);
        wake();
    }

    static synchronized void wake() {
        if (running != null) {
            running.selector.wakeup();
        }
    }

    private static synchronized Consumer<Handshakes> nextTask() {
        return TASKS.poll();
    }

    private static synchronized boolean stopIfUnused() {
        if (TASKS.isEmpty()) {
            CloseHelper.quietClose(running.selector);
            running = null;
        }
        return running == null;
    }

    void add(final Handshake attempt) {
        attempts.add(attempt);
    }

    private void run() {
        do {
            try {
                turn();
            } catch (final IOException | RuntimeException | OutOfMemoryError problem) {
                // Every link of the process depends on this thread, and their owners try again.
                List.copyOf(attempts).forEach(one -> one.fail(new IOException(problem)));
            }
        } while (!attempts.isEmpty() || !selector.keys().isEmpty() || !stopIfUnused());
    }

    private void turn() throws IOException {
        for (Consumer<Handshakes> task = nextTask(); task != null; task = nextTask()) {
            task.accept(this);
        }
        long waitNs = IDLE_NS;
        for (int i = 0; i < attempts.size(); i++) {
            if (!attempts.get(i).isOver()) {
                waitNs = Math.min(waitNs, attempts.get(i).check(selector));
            }
        }
        attempts.removeIf(Handshake::isOver);
        selector.select(
                key -> ((Runnable) key.attachment()).run(),
                TimeUnit.NANOSECONDS.toMillis(Math.max(0, waitNs)) + 1);
    }
}
