package io.berth.worker.extension;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.isolation.Guest;
import io.berth.json.JsonText;
import io.berth.worker.output.LogLevel;
import io.berth.worker.output.PlatformEvent;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Buffers the records of one subscription and delivers them in order, one batch at a time. A batch
 * is repeated until it is accepted. Records that do not fit meanwhile are dropped and reported.
 */
final class Subscriber {
    private static final long FIRST_RETRY_MS = 25;
    private static final long LONGEST_RETRY_MS = 1_000;

    /** The number of batches that may be buffered, including the one that is being delivered. */
    private static final int BATCHES = 3;

    final Subscription subscription;
    private final EventLoop loop;
    private final Consumer<PlatformEvent> log;
    private final TelemetryLink link;
    private final TelemetryMemory memory;
    private final Queue<byte[]> queue = new ArrayDeque<>();
    private int queuedBytes;

    /** The records that are being delivered, and the memory that they have reserved. */
    private List<byte[]> batch = List.of();

    private int batchMemory;
    private long droppedRecords;
    private long droppedBytes;
    private long retryMs = FIRST_RETRY_MS;
    private Future<?> timer;

    /** Whether the queued records have waited long enough. */
    private boolean isDue;

    private boolean isSending;
    private boolean isPaused;

    Subscriber(
            final Subscription subscription,
            final Guest guest,
            final EventLoop loop,
            final Semaphore pool,
            final Consumer<PlatformEvent> log) {
        this.subscription = subscription;
        this.loop = loop;
        this.log = log;
        link = new TelemetryLink(subscription, guest, loop, this::onDelivery);
        memory = new TelemetryMemory(pool, BATCHES * subscription.maxBytes());
    }

    void add(final byte[] record, final boolean isOfPlatform) {
        if (memory.take(record.length + TelemetryMemory.RECORD_OVERHEAD, isOfPlatform)) {
            queue.add(record);
            queuedBytes += record.length;
            advance();
        } else {
            dropped(1, record.length);
        }
    }

    void dropped(final long records, final long bytes) {
        droppedRecords += records;
        droppedBytes += bytes;
        advance();
    }

    /** Returns true if everything has been delivered. */
    boolean flush() {
        isDue = hasNews();
        advance();
        return batch.isEmpty() && !hasNews();
    }

    void setPaused(final boolean paused) {
        isPaused = paused;
        advance();
    }

    void close() {
        isPaused = true;
        cancelTimer();
        link.close();
        queue.clear();
        batch = List.of();
        batchMemory = 0;
        memory.giveBackAll();
    }

    private boolean hasNews() {
        return !queue.isEmpty() || droppedRecords > 0;
    }

    private void advance() {
        if (isPaused) {
            return;
        }
        if (!batch.isEmpty()) {
            if (!isSending) {
                isSending = true;
                link.send(batch);
            }
        } else if (isDue
                || queue.size() >= subscription.maxItems()
                || queuedBytes >= subscription.maxBytes()) {
            takeBatch();
            advance();
        }
        if (hasNews() && timer == null && !isPaused) {
            timer = loop.schedule(this::flush, subscription.timeoutMs(), TimeUnit.MILLISECONDS);
        }
    }

    private void takeBatch() {
        batch = new ArrayList<>();
        int bytes = 0;
        while (!queue.isEmpty()
                && batch.size() < subscription.maxItems()
                && bytes < subscription.maxBytes()) {
            bytes += queue.peek().length;
            batch.add(queue.remove());
        }
        queuedBytes -= bytes;
        batchMemory = bytes + batch.size() * TelemetryMemory.RECORD_OVERHEAD;
        if (droppedRecords > 0) {
            batch.add(takeDropReport());
        }
        if (queue.isEmpty()) {
            isDue = false;
            cancelTimer();
        }
    }

    private byte[] takeDropReport() {
        final PlatformEvent report =
                PlatformEvent.of(
                        "logsDropped",
                        new JsonText()
                                .put(
                                        "reason",
                                        "The sandbox produced telemetry faster than it could be delivered.")
                                .put("droppedRecords", droppedRecords)
                                .put("droppedBytes", droppedBytes),
                        LogLevel.WARN);
        droppedRecords = 0;
        droppedBytes = 0;
        log.accept(report);
        return report.json().getBytes(UTF_8);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void onDelivery(final boolean isAccepted) {
        if (isAccepted) {
            memory.giveBack(batchMemory);
            batchMemory = 0;
            batch = List.of();
            retryMs = FIRST_RETRY_MS;
            resume();
        } else {
            loop.schedule(this::resume, retryMs, TimeUnit.MILLISECONDS);
            retryMs = Math.min(2 * retryMs, LONGEST_RETRY_MS);
        }
    }

    private void resume() {
        isSending = false;
        advance();
    }
}
