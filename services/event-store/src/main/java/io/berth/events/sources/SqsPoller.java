package io.berth.events.sources;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.state.RunResult;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import software.amazon.awssdk.services.sqs.SqsClient;

/**
 * Polls a queue. Each thread receives a batch, calls the function and deletes what has succeeded.
 * Threads are added while messages keep coming, and end when they find none. A FIFO queue itself
 * withholds a group's messages while earlier ones are held.
 */
class SqsPoller extends Poller {
    /** A long poll cannot be interrupted, so this is also how long a stop may take. */
    private static final int WAIT_S = 2;

    private static final int MAX_RECEIVERS = 5;
    private static final long SHORT_POLL_MS = 100;

    private final Phaser helpers = new Phaser(1);
    private final AtomicInteger receivers = new AtomicInteger();

    /**
     * Held while a batch fills over its window, so that two threads do not each fill half of one.
     */
    private final Lock window = new ReentrantLock();

    /** Whether the first thread waits for the others to end. */
    private volatile boolean isEnding;

    // Guarded by this.
    private int threads = 1;

    /** Grows with each call that runs, and halves at a refusal. */
    private int ceiling = MAX_RECEIVERS;

    SqsPoller(final Mapping mapping, final Broker broker, final Pollers.Shared shared) {
        super(mapping, broker, shared);
    }

    @Override
    String explain(final RuntimeException failure) {
        return SqsClients.explain(failure);
    }

    SqsClient connect() {
        return SqsClients.of(broker);
    }

    @Override
    void poll() {
        try (SqsClient client = connect()) {
            final SqsBatch.Queue queue = SqsBatch.Queue.of(client, mapping.source().queue());
            // Without the function's limits, the first batch would run alone for however long it
            // takes.
            final long endMs = nowMs() + TimeUnit.SECONDS.toMillis(WAIT_S);
            while (shared.target.capacity(mapping.target()) == null
                    && nowMs() < endMs
                    && !isStopped()) {
                pause(SHORT_POLL_MS);
            }
            try {
                while (!isStopped()) {
                    handleBatch(queue);
                }
            } finally {
                isEnding = true;
                helpers.arriveAndAwaitAdvance();
                isEnding = false;
            }
        }
    }

    private synchronized void addThread(final SqsBatch.Queue queue) {
        if (threads < Math.min(ceiling, allowedBatches()) && shared.moreThreads.tryAcquire()) {
            threads++;
            helpers.register();
            newThread(() -> help(queue));
        }
    }

    private void help(final SqsBatch.Queue queue) {
        try {
            boolean isNeeded = true;
            while (isNeeded) {
                isNeeded =
                        !isStopped()
                                && !isEnding
                                && handleBatch(queue)
                                && receivers.get() < MAX_RECEIVERS
                                && !isSurplus();
            }
        } catch (final RuntimeException failure) {
            onBrokerFailure(failure);
        } catch (final Error failure) {
            onClientError(failure);
        } finally {
            synchronized (this) {
                threads--;
            }
            shared.moreThreads.release();
            helpers.arriveAndDeregister();
        }
    }

    private synchronized boolean isSurplus() {
        return threads > Math.min(ceiling, allowedBatches());
    }

    private synchronized void adapt(final boolean hasRun) {
        ceiling =
                hasRun
                        ? Math.max(ceiling, threads + 1)
                        : Math.max(1, Math.min(ceiling, threads / 2));
    }

    /** Returns whether there were any messages. */
    private boolean handleBatch(final SqsBatch.Queue queue) {
        try (SqsBatch batch = new SqsBatch(queue, mapping.source(), heldBytes)) {
            final int others = gather(batch);
            final boolean hasAny = batch.size() > 0;
            if (hasAny
                    && (others == 0
                            || others < MAX_RECEIVERS - 1
                                    && batch.size() == mapping.batching().size())) {
                addThread(queue);
            }
            for (int refusals = 0;
                    batch.size() > 0 && !isAbandoned() && (refusals == 0 || !isStopped()); ) {
                refusals = run(batch) ? 0 : refusals + 1;
                if (refusals > 0) {
                    hold(batch, backoffMs(refusals));
                }
            }
            return hasAny;
        }
    }

    /** Fills a batch, and returns how many other threads are then receiving. */
    private int gather(final SqsBatch batch) {
        final boolean hasWindow = mapping.batching().windowMs() > 0;
        receivers.incrementAndGet();
        if (hasWindow) {
            window.lock();
        }
        try {
            if (!heldBytes.hasRoom()) {
                pause(SHORT_POLL_MS);
            } else if (!isStopped()) {
                memory.read(() -> batch.receive(mapping.batching().size(), WAIT_S));
                onBrokerResponse();
                fill(batch);
            }
            return receivers.get() - 1;
        } finally {
            if (hasWindow) {
                window.unlock();
            }
            receivers.decrementAndGet();
        }
    }

    private void fill(final SqsBatch batch) {
        final long endMs = nowMs() + mapping.batching().windowMs();
        final int size = mapping.batching().size();
        while (batch.size() > 0
                && batch.size() < size
                && nowMs() < endMs
                && !batch.isFull()
                && heldBytes.hasRoom()
                && !isStopped()) {
            final long waitMs = Math.min(endMs - nowMs(), batch.keepInvisible());
            final int waitS = (int) Math.min(WAIT_S, waitMs / 1_000);
            if (memory.read(() -> batch.receive(size - batch.size(), waitS)) == 0
                    && waitMs < 1_000) {
                pause(Math.min(waitMs, SHORT_POLL_MS));
            }
        }
    }

    /**
     * Returns false if the function has not run. The batch is then kept, so that a throttle does
     * not count towards the queue's redrive policy.
     */
    private boolean run(final SqsBatch batch) {
        final List<SqsBatch.Held> messages = batch.next();
        final CompletableFuture<RunResult> call =
                shared.target.run(mapping.target(), SqsBatch.eventOf(messages));
        RunResult result = null;
        while (result == null) {
            result =
                    call.copy()
                            .completeOnTimeout(null, batch.keepInvisible(), TimeUnit.MILLISECONDS)
                            .join();
        }
        final boolean isFinal = result.kind().isRun() || result.kind() == RunResult.Kind.TOO_LARGE;
        adapt(isFinal);
        if (isFinal) {
            final BitSet failures =
                    BatchResponse.failures(
                            result,
                            mapping.batching().reportsFailures(),
                            messages.stream().map(SqsBatch.Held::id).toList(),
                            JsonNode::asText);
            final List<SqsBatch.Held> done = batch.release(messages, failures);
            onResult(
                    done.size(),
                    failures.cardinality(),
                    failures.isEmpty() ? "" : problemOf(result));
            if (!done.isEmpty()) {
                settle(() -> batch.delete(done));
            }
        } else {
            onResult(0, 0, problemOf(result));
        }
        return isFinal;
    }

    private void hold(final SqsBatch batch, final long milliseconds) {
        final long endMs = nowMs() + milliseconds;
        while (nowMs() < endMs && !isStopped()) {
            pause(Math.min(endMs - nowMs(), batch.keepInvisible()));
        }
    }
}
