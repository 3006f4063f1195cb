package io.berth.worker.usage;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlJson;
import io.berth.control.activity.ActivityBook;
import io.berth.control.activity.ActivityQuery;
import io.berth.control.activity.FunctionMetrics;
import io.berth.control.activity.Increment;
import io.berth.metrics.Samples;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Distributes the batches of {@link Tallies} on a thread of its own. */
public final class Metering implements AutoCloseable {
    private static final long CLOSE_MS = 4_000;

    private final Sink sink;
    private final BlockingQueue<List<Increment>> batches = new LinkedBlockingQueue<>();
    private final Tallies tallies = new Tallies(batches::add);
    private final ActivityBook activity = new ActivityBook(System::currentTimeMillis);
    private final FunctionMetrics metrics = new FunctionMetrics();
    private final Executor queries = BackgroundThread.onDemand("berth-activity");
    private final BackgroundThread thread =
            new BackgroundThread("berth-metering", CLOSE_MS, this::run);
    private volatile boolean isClosing;

    /** Receives the counts on the metering thread. */
    public interface Sink {
        /**
         * Takes a batch. The first one is empty, and is never the last.
         *
         * @return the milliseconds without calls after which it wants an empty batch.
         */
        long add(List<Increment> batch, boolean isLast);
    }

    /** Starts the thread. */
    public Metering(final Sink sink) {
        this.sink = sink;
        thread.start();
    }

    /** Returns the part that belongs to the worker's thread. */
    public Tallies tallies() {
        return tallies;
    }

    public void collect(final Samples samples) {
        metrics.collect(samples);
    }

    /** Responds to an {@link ActivityQuery} without blocking. */
    public CompletableFuture<byte[]> answer(final byte[] question) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return ControlJson.write(
                                activity.query(ControlJson.read(question, ActivityQuery.class)));
                    } catch (final IOException malformed) {
                        throw new CompletionException(malformed);
                    }
                },
                queries);
    }

    private void run() {
        long limitMs = sink.add(List.of(), false);
        boolean isLast = false;
        while (!isLast) {
            final List<Increment> batch = take(limitMs);
            activity.add(batch);
            metrics.add(batch, System.currentTimeMillis());
            isLast = isClosing && batches.isEmpty();
            limitMs = sink.add(batch, isLast);
        }
    }

    private List<Increment> take(final long limitMs) {
        try {
            return Objects.requireNonNullElse(
                    batches.poll(limitMs, TimeUnit.MILLISECONDS), List.of());
        } catch (final InterruptedException byFunction) {
            return List.of(); // A function in this JVM can interrupt any thread.
        }
    }

    /** Reports the last calls. The worker's thread must have ended its work. */
    @Override
    public void close() {
        tallies.flush();
        isClosing = true;
        batches.add(List.of());
        thread.close();
    }
}
