package io.berth.worker.usage;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlJson;
import io.berth.control.activity.ActivityQuery;
import io.berth.events.usage.UsageReport;
import io.berth.metrics.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Distributes the batches of {@link Tallies} on a thread of its own. */
public final class Metering implements AutoCloseable {
    /** A new local cluster announces its event store only after its workers have started. */
    private static final long FIRST_HEARTBEAT_MS = 5_000;

    private static final long CLOSE_MS = 4_000;

    private final String worker;
    private final UsageFile file;
    private final Consumer<UsageReport> store;
    private final Consumer<String> log;
    private final BlockingQueue<List<Increment>> batches = new LinkedBlockingQueue<>();
    private final Tallies tallies = new Tallies(batches::add);
    private final ActivityBook activity = new ActivityBook(System::currentTimeMillis);
    private final FunctionMetrics metrics = new FunctionMetrics();
    private final Executor queries = BackgroundThread.onDemand("berth-activity");
    private final BackgroundThread thread =
            new BackgroundThread("berth-metering", CLOSE_MS, this::run);
    private volatile boolean isClosing;

    /**
     * Starts the thread.
     *
     * @param file keeps what the event store has not acknowledged.
     * @param store behaves like {@link io.berth.events.UsageClient#report}.
     */
    public Metering(
            final String worker,
            final Path file,
            final Consumer<UsageReport> store,
            final Consumer<String> log) {
        this.worker = worker;
        this.file = new UsageFile(file, log);
        this.store = store;
        this.log = log;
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
        final UsageLedger ledger = new UsageLedger(worker, file.read(worker));
        // If the worker is killed before its first report, the file still reveals the gap.
        ledger.add(List.of(), System.currentTimeMillis());
        file.write(ledger.outstanding());
        List<Increment> batch = take(FIRST_HEARTBEAT_MS);
        if (isClosing && batch.isEmpty()) {
            ledger.complete();
            file.write(ledger.outstanding());
            return;
        }
        try (UsageReporter reporter = new UsageReporter(ledger, store, log)) {
            while (true) {
                activity.add(batch);
                metrics.add(batch, System.currentTimeMillis());
                ledger.add(batch, System.currentTimeMillis());
                if (isClosing && batches.isEmpty()) {
                    break;
                }
                reporter.wake();
                // Without calls or a store, the file only has to follow the heartbeats.
                if (reporter.hasStore() || batch.isEmpty()) {
                    file.write(ledger.outstanding());
                }
                batch = take(UsageReport.HEARTBEAT_MS);
            }
            ledger.complete();
            file.write(ledger.outstanding());
        }
        file.write(ledger.outstanding());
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
