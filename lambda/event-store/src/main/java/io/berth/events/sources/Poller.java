package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.Throttle;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.filter.RecordFilter;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.lang.ref.SoftReference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Reads one mapping's records on its own thread, and connects again after any failure. */
abstract class Poller {
    /** The largest event, which is Lambda's limit, less the text around the records. */
    static final int MAX_EVENT_BYTES = 6_000_000 - 4_096;

    /**
     * The highest payload limit that a cluster can have. A larger record is neither converted nor
     * sent.
     */
    static final int MAX_RECORD_BYTES = 64 << 20;

    private static final int MAX_PROBLEM = 300;
    private static final long FIRST_PAUSE_MS = 200;
    private static final long LONGEST_PAUSE_MS = 30_000;
    private static final long LONGEST_RECONNECT_MS = 10_000;

    final Mapping mapping;
    final Broker broker;
    final Pollers.Shared shared;
    final HeldBytes heldBytes;
    final ReadMemory memory = new ReadMemory();

    private final CountDownLatch stop = new CountDownLatch(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicLong processed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicInteger settleFailures = new AtomicInteger();
    private final Throttle warnings = new Throttle(TimeUnit.MINUTES.toNanos(1), System::nanoTime);

    /**
     * Soft, because the compiled patterns of all tenants can be many times larger than their text.
     */
    private volatile SoftReference<RecordFilter> filter = new SoftReference<>(null);

    private volatile boolean isAbandoned;
    private volatile String brokerProblem = "";
    private volatile String functionProblem = "";

    /** Lasts until a delete or commit succeeds, because a broker may still respond to reads. */
    private volatile String settleProblem = "";

    Poller(final Mapping mapping, final Broker broker, final Pollers.Shared shared) {
        this.mapping = mapping;
        this.broker = broker;
        this.shared = shared;
        heldBytes = shared.newHeldBytes(mapping.target().tenant());
    }

    /**
     * Polls until the poller is stopped or the broker fails. No batch may be running when it
     * returns or throws.
     */
    abstract void poll();

    /** Describes a failure of the broker in a sentence that its tenants may read. */
    abstract String explain(RuntimeException failure);

    /** Starts once the mapping's former poller has ended, which keeps the order of records. */
    final void startAfter(final Poller former) {
        final CompletableFuture<Void> turn =
                former == null ? CompletableFuture.completedFuture(null) : former.ended;
        turn.thenRun(() -> newThread(this::run));
    }

    final void newThread(final Runnable work) {
        new BackgroundThread("berth-mapping-" + mapping.id(), 0, work).start();
    }

    private void run() {
        try {
            for (int failures = 0; !isStopped(); ) {
                try {
                    poll();
                } catch (final RuntimeException failure) {
                    failures = brokerProblem.isEmpty() ? 1 : failures + 1;
                    onBrokerFailure(failure);
                    pause(Math.min(LONGEST_RECONNECT_MS, backoffMs(failures)));
                } catch (final Error failure) {
                    // The client is discarded with all that it has read.
                    onClientError(failure);
                    pause(LONGEST_RECONNECT_MS);
                }
            }
        } finally {
            ended.complete(null);
        }
    }

    /** Returns the pause after this many failures in a row. */
    static long backoffMs(final int failures) {
        return Math.min(
                LONGEST_PAUSE_MS, FIRST_PAUSE_MS << Math.min(Math.max(0, failures - 1), 10));
    }

    final void onBrokerFailure(final RuntimeException failure) {
        brokerProblem = oneLine("Broker " + broker.name() + ": " + explain(failure));
        warn(failure, brokerProblem);
    }

    final void onClientError(final Error failure) {
        if (!(failure instanceof VirtualMachineError)) {
            brokerProblem = oneLine("The client of its broker has failed: " + failure);
            warn(failure, brokerProblem);
        } else {
            memory.onExceeded();
            warn(failure, ReadMemory.PROBLEM);
        }
    }

    private void warn(final Throwable failure, final String problem) {
        warn(failure.getClass().getName(), problem);
    }

    /** Logs a problem, at most once a minute for each kind. */
    final void warn(final String kind, final String problem) {
        if (!isStopped() && warnings.admits(kind)) {
            shared.log.accept("warning: " + MappingKey.of(mapping) + ": " + problem);
        }
    }

    /** Returns the result of a call with a record above {@link #MAX_RECORD_BYTES}. */
    static CompletableFuture<RunResult> tooLarge() {
        return CompletableFuture.completedFuture(
                RunResult.of(RunResult.Kind.TOO_LARGE, "a record exceeds the payload limit"));
    }

    /**
     * Returns whether the function should get a record, which is given as it appears in an event.
     */
    final boolean passesFilters(final byte[] record) {
        RecordFilter compiled = filter.get();
        if (compiled == null) {
            compiled = new RecordFilter(mapping.filters());
            filter = new SoftReference<>(compiled);
        }
        return compiled.passes(record);
    }

    final void onBrokerResponse() {
        brokerProblem = "";
    }

    /**
     * Commits offsets. After a failure it pauses, so that handled records do not run again at full
     * speed.
     *
     * @return whether it has succeeded.
     */
    final boolean settle(final Runnable request) {
        try {
            request.run();
        } catch (final RuntimeException failure) {
            onSettled(failure);
            pause(Math.min(LONGEST_RECONNECT_MS, backoffMs(settleFailures.incrementAndGet())));
            return false;
        }
        onSettled(null);
        settleFailures.set(0);
        return true;
    }

    /** Records the outcome of a delete or commit. {@code failure} is null if it has succeeded. */
    final void onSettled(final RuntimeException failure) {
        settleProblem =
                failure == null
                        ? ""
                        : oneLine(
                                "Broker "
                                        + broker.name()
                                        + " does not take note of handled records: "
                                        + explain(failure));
    }

    /** Counts the records of a call. {@code problem} is empty if all have succeeded. */
    final void onResult(final int succeeded, final int unsuccessful, final String problem) {
        processed.addAndGet(succeeded);
        failed.addAndGet(unsuccessful);
        functionProblem = oneLine(problem);
        memory.onBatch();
    }

    /** Returns why a call has not handled its whole batch. */
    static String problemOf(final RunResult result) {
        final String text = new String(result.brief().body(), UTF_8);
        return switch (result.kind()) {
            case SUCCESS ->
                    "The function has reported failed records, or its batchItemFailures are malformed.";
            case ERROR, UNKNOWN -> "Function call failed: " + text;
            default -> "The function cannot run: " + text;
        };
    }

    private static String oneLine(final String text) {
        return text.substring(0, Math.min(text.length(), MAX_PROBLEM)).replaceAll("\\p{Cc}", " ");
    }

    /**
     * Returns how many batches may run at once: the mapping's maximum, within the share of the
     * function's limits that events may use.
     */
    final int allowedBatches() {
        final FunctionCapacity capacity = shared.target.capacity(mapping.target());
        if (capacity == null || !capacity.exists()) {
            return 1;
        }
        final long memoryMb =
                capacity.tenantMb() > 0
                        ? Math.min(capacity.tenantMb(), capacity.fleetMb())
                        : capacity.fleetMb();
        final long ofMemory =
                memoryMb
                        * shared.sharePercent
                        / 100
                        / Math.max(1, capacity.memoryMb())
                        * capacity.perSandbox();
        final long ofLimit =
                (capacity.reserved() < 0 ? capacity.unreserved() : capacity.reserved())
                        * shared.sharePercent
                        / 100;
        final int most = mapping.batching().maxConcurrency();
        return (int)
                Math.max(
                        1,
                        Math.min(
                                Math.min(ofMemory, ofLimit),
                                most == Mapping.UNLIMITED
                                        ? Mapping.Batching.MAX_CONCURRENCY
                                        : most));
    }

    final boolean serves(final Mapping wanted, final Broker from) {
        return !isStopped()
                && broker.equals(from)
                && mapping.target().equals(wanted.target())
                && mapping.batching().equals(wanted.batching())
                && mapping.filters().equals(wanted.filters())
                && mapping.detectsLoops() == wanted.detectsLoops();
    }

    /** Stops reading. Batches that have been read may still run once. */
    final void finish() {
        stop.countDown();
    }

    /** Stops reading, and starts no further call. */
    final void abandon() {
        isAbandoned = true;
        finish();
    }

    final boolean isStopped() {
        return stop.getCount() == 0;
    }

    final boolean isAbandoned() {
        return isAbandoned;
    }

    /** Sleeps for this long, or until the poller is stopped. */
    final void pause(final long milliseconds) {
        try {
            stop.await(milliseconds, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException interrupted) {
            abandon();
        }
    }

    static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    final boolean hasEnded() {
        return ended.isDone();
    }

    final PollerMessage.Progress progress() {
        memory.check();
        final String memoryProblem =
                heldBytes.hasRoom()
                        ? ""
                        : "It reads no more until the records in memory, its own or those of other mappings, are handled.";
        final String own =
                Stream.of(
                                memory.problem(),
                                brokerProblem,
                                settleProblem,
                                functionProblem,
                                memoryProblem)
                        .filter(problem -> !problem.isEmpty())
                        .findFirst()
                        .orElse("");
        return new PollerMessage.Progress(
                MappingKey.of(mapping),
                !hasEnded(),
                isStopped() ? "" : own,
                processed.get(),
                failed.get(),
                memory.wasExceeded());
    }
}
