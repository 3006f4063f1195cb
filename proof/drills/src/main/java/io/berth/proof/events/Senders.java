package io.berth.proof.events;

import io.berth.errors.Failure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The loads of the event benchmark. */
final class Senders {
    static final int WINDOW = 64;

    private Senders() {}

    /** One connection, which sends an event and waits for the response. */
    interface Connection extends AutoCloseable {
        void send();

        @Override
        default void close() {}
    }

    /**
     * Sends over several connections, each with its own thread, and returns how many events were
     * sent.
     */
    static long overThreads(
            final int threads,
            final Supplier<Connection> connections,
            final BooleanSupplier continues) {
        final LongAdder sent = new LongAdder();
        final List<CompletableFuture<Void>> all =
                Stream.generate(
                                () ->
                                        CompletableFuture.runAsync(
                                                () -> {
                                                    try (Connection connection =
                                                            connections.get()) {
                                                        for (;
                                                                continues.getAsBoolean();
                                                                sent.increment()) {
                                                            connection.send();
                                                        }
                                                    }
                                                },
                                                work ->
                                                        new Thread(work, "berth-bench-sender")
                                                                .start()))
                        .limit(threads)
                        .toList();
        try {
            all.forEach(CompletableFuture::join);
        } catch (final CompletionException failure) {
            throw new Failure(String.valueOf(failure.getCause().getMessage()), failure);
        }
        return sent.sum();
    }

    /** Keeps a number of asynchronous sends outstanding, and returns how many events were sent. */
    static long inWindow(
            final int window,
            final Supplier<CompletableFuture<?>> send,
            final LongPredicate continues) {
        final Semaphore free = new Semaphore(window);
        final AtomicReference<Throwable> failed = new AtomicReference<>();
        long sent = 0;
        for (; continues.test(sent) && failed.get() == null; sent++) {
            free.acquireUninterruptibly();
            send.get()
                    .whenComplete(
                            (result, failure) -> {
                                failed.compareAndSet(null, failure);
                                free.release();
                            });
        }
        free.acquireUninterruptibly(window);
        if (failed.get() != null) {
            throw new Failure(String.valueOf(failed.get().getMessage()), failed.get());
        }
        return sent;
    }

    /**
     * Runs a load for about this long, and divides its events by the time that it took to return.
     */
    static double perSecond(final Duration time, final ToLongFunction<BooleanSupplier> load) {
        final long startNs = System.nanoTime();
        final long events = load.applyAsLong(() -> System.nanoTime() - startNs < time.toNanos());
        return events * 1e9 / (System.nanoTime() - startNs);
    }
}
