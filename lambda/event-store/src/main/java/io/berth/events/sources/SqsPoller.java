package io.berth.events.sources;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import io.berth.wire.TraceHeader;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;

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
    private static final long LONGEST_RETRY_MS = 5_000;
    private static final String LOOP =
            "A recursive loop was stopped: the function has run "
                    + TraceHeader.MAX_RUNS
                    + " times in one chain of calls. If the loop is intended, run 'berth functions recursion NAME allow'.";

    /** How long a stopped poller retries its deletes, while its successor waits. */
    private static final long LAST_DELETE_MS = 30_000;

    private final Phaser helpers = new Phaser(1);
    private final AtomicInteger receivers = new AtomicInteger();
    private final AtomicInteger receiveFailures = new AtomicInteger();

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
            final SqsQueue queue = new SqsQueue(client, mapping.source().queue());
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

    private synchronized void addThread(final SqsQueue queue) {
        if (threads < Math.min(ceiling, allowedBatches()) && shared.moreThreads.tryAcquire()) {
            threads++;
            helpers.register();
            newThread(() -> help(queue));
        }
    }

    private void help(final SqsQueue queue) {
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
    private boolean handleBatch(final SqsQueue queue) {
        try (SqsBatch batch = new SqsBatch(queue, mapping, heldBytes)) {
            // This keeps the function's timeout up to date while the queue is empty.
            shared.target.capacity(mapping.target());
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
                receive(batch, WAIT_S);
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
            final long waitMs = Math.min(endMs - nowMs(), batch.keepInvisible(0));
            final int waitS = (int) Math.min(WAIT_S, waitMs / 1_000);
            if (!receive(batch, waitS) && waitMs < 1_000) {
                pause(Math.min(waitMs, SHORT_POLL_MS));
            }
        }
    }

    /**
     * Returns whether messages have arrived. A failure disturbs neither this batch nor those of
     * other threads.
     */
    private boolean receive(final SqsBatch batch, final int waitS) {
        final List<SqsMessage> messages;
        try {
            messages =
                    memory.read(
                            () -> batch.receive(mapping.batching().size() - batch.size(), waitS));
        } catch (final RuntimeException failure) {
            if (failure instanceof QueueDoesNotExistException && batch.size() == 0) {
                // The queue may return with another URL.
                throw failure;
            }
            onBrokerFailure(failure);
            hold(batch, retryMs(receiveFailures.incrementAndGet()));
            return false;
        }
        receiveFailures.set(0);
        onBrokerResponse();
        final List<SqsMessage> unwanted =
                messages.stream().filter(message -> !passesFilters(message.json)).toList();
        if (isStopped() && !unwanted.isEmpty()) {
            // The filters may have changed during the poll, so the next poller decides.
            batch.close();
        } else if (!unwanted.isEmpty()) {
            delete(batch, unwanted);
        }
        return !messages.isEmpty();
    }

    /** Returns the pause after this many failed requests in a row. */
    private static long retryMs(final int failures) {
        return Math.min(LONGEST_RETRY_MS, 5L << Math.min(failures, 10));
    }

    /**
     * Returns false if the function has not run. The batch is then kept, so that a throttle does
     * not count towards the queue's redrive policy.
     */
    private boolean run(final SqsBatch batch) {
        final FunctionCapacity capacity = shared.target.capacity(mapping.target());
        final long timeoutMs = capacity == null ? 0 : capacity.timeoutMs();
        final List<SqsMessage> messages = withoutLoops(batch, batch.next(timeoutMs));
        if (messages.isEmpty()) {
            return true;
        }
        // An extension during the call would overwrite a timeout that the function has set.
        final RunResult result =
                await(
                        shared.target.run(
                                mapping.target(),
                                SqsMessage.eventOf(messages),
                                SqsMessage.traceOf(messages)),
                        batch,
                        batch.covers(timeoutMs) ? messages.size() : 0);
        final boolean isTooLarge = result.kind() == RunResult.Kind.TOO_LARGE;
        final boolean isFinal = result.kind().isRun() || isTooLarge;
        adapt(isFinal);
        if (isTooLarge && messages.size() > 1) {
            batch.limit(messages.size() / 2);
        } else if (isFinal) {
            final BitSet failures =
                    BatchResponse.failures(
                            result,
                            mapping.batching().reportsFailures(),
                            messages.stream().map(message -> message.id).toList(),
                            JsonNode::asText);
            final List<SqsMessage> done = batch.leave(messages, failures);
            onResult(
                    done.size(),
                    failures.cardinality(),
                    failures.isEmpty() ? "" : problemOf(result));
            delete(batch, done);
        } else {
            onResult(0, 0, problemOf(result));
        }
        return isFinal;
    }

    /**
     * Leaves the messages of a forbidden loop to the queue's redrive policy, and returns the
     * others.
     */
    private List<SqsMessage> withoutLoops(final SqsBatch batch, final List<SqsMessage> messages) {
        final BitSet looping = new BitSet();
        for (int i = 0; i < messages.size(); i++) {
            looping.set(i, messages.get(i).isInLoop());
        }
        if (looping.isEmpty() || !await(shared.target.stopsLoops(mapping.target()), batch, 0)) {
            return messages;
        }
        onResult(0, looping.cardinality(), LOOP);
        warn("loop", LOOP);
        return batch.leave(messages, looping);
    }

    /**
     * Waits for a response, and meanwhile keeps all but the first {@code skipped} messages
     * invisible.
     */
    private static <T> T await(
            final CompletableFuture<T> response, final SqsBatch batch, final int skipped) {
        while (!response.isDone()) {
            response.copy()
                    .completeOnTimeout(null, batch.keepInvisible(skipped), TimeUnit.MILLISECONDS)
                    .join();
        }
        return response.join();
    }

    /**
     * Deletes messages, and retries each until it is visible again. The thread meanwhile runs
     * nothing that it could not delete either.
     */
    private void delete(final SqsBatch batch, final List<SqsMessage> messages) {
        final long bytes = messages.stream().mapToLong(message -> message.json.length).sum();
        heldBytes.add(bytes);
        try {
            batch.drop(Set.copyOf(messages)::contains);
            final Deque<SqsMessage> left = new ArrayDeque<>(messages);
            final long startMs = nowMs();
            for (int failures = 0; !left.isEmpty(); ) {
                final List<SqsMessage> sent = SqsBatch.takeRequest(left);
                final SqsQueue.Failed failed = batch.queue.delete(sent);
                onSettled(failed.cause());
                left.addAll(failed.messages());
                failures = failed.messages().size() == sent.size() ? failures + 1 : 0;
                final long untilExtensionMs = batch.keepInvisible(0);
                if (failures >= SqsBatch.ATTEMPTS) {
                    final boolean givesUp =
                            failed.cause() instanceof QueueDoesNotExistException
                                    || isStopped() && nowMs() - startMs > LAST_DELETE_MS;
                    left.removeIf(message -> givesUp || batch.untilVisibleMs(message) <= 0);
                }
                if (failures > 0 && !left.isEmpty()) {
                    final long beforeEndMs =
                            Math.max(SHORT_POLL_MS, batch.untilVisibleMs(left.peek()) / 2);
                    // Unlike a pause, this does not end when the poller is stopped.
                    LockSupport.parkNanos(
                            TimeUnit.MILLISECONDS.toNanos(
                                    Math.min(
                                            retryMs(failures),
                                            Math.min(beforeEndMs, untilExtensionMs))));
                }
            }
        } finally {
            heldBytes.add(-bytes);
        }
    }

    private void hold(final SqsBatch batch, final long milliseconds) {
        final long endMs = nowMs() + milliseconds;
        while (nowMs() < endMs && !isStopped()) {
            pause(Math.min(endMs - nowMs(), batch.keepInvisible(0)));
        }
    }
}
