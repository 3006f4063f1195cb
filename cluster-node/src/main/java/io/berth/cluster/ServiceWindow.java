package io.berth.cluster;

import io.berth.placement.view.CallJournal;
import io.berth.placement.view.CellOverview;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * What other threads see of the service. They wait for it; it never waits for them, and copies
 * nothing unasked.
 */
public final class ServiceWindow {
    /** However many ask, the service makes no more copies than one in this time. */
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long WAIT_MS = 1_000;
    private static final long LONG_WAIT_MS = 5_000;
    private static final int QUESTIONS_A_TURN = 64;

    private final Queue<BiConsumer<CallJournal, PlacementCertifier>> questions =
            new ConcurrentLinkedQueue<>();
    private final DigestTrail trail = new DigestTrail();
    private Thread service;
    private volatile long position = -1;
    private volatile long workedNs;
    private CellOverview last;
    private long lastNs = System.nanoTime() - FRESH_NS;

    /** On the service's thread, between entries. */
    void poll(
            final long logPosition, final CallJournal journal, final PlacementCertifier certifier) {
        service = Thread.currentThread();
        workedNs = System.nanoTime();
        position = logPosition;
        for (int i = 0; i < QUESTIONS_A_TURN && !questions.isEmpty(); i++) {
            questions.remove().accept(journal, certifier);
        }
    }

    DigestTrail trail() {
        return trail;
    }

    /** Returns recent digests of the state. Those of the same name are equal on all sound nodes. */
    public Map<String, Long> digests() throws IOException {
        return look(journal -> trail.copy());
    }

    /** All workers that the log knows, as of now. */
    public List<WorkerContact> workers() throws IOException {
        return answered(
                (journal, certifier) ->
                        journal.directory().workers().stream()
                                .map(
                                        one ->
                                                new WorkerContact(
                                                        one, certifier.keyOf(one.id(), one.name())))
                                .toList());
    }

    /**
     * @param copy runs on the service's thread: it is short, and gives no null.
     */
    public <T> T look(final Function<CallJournal, T> copy) throws IOException {
        return answered((journal, certifier) -> copy.apply(journal));
    }

    private <T> T answered(final BiFunction<CallJournal, PlacementCertifier, T> copy)
            throws IOException {
        final T answer = position < 0 ? null : ask(copy, LONG_WAIT_MS);
        if (answer == null) {
            throw new IOException("its state machine is too busy to respond");
        }
        return answer;
    }

    private <T> T ask(
            final BiFunction<CallJournal, PlacementCertifier, T> copy, final long waitMs) {
        final CompletableFuture<T> answer = new CompletableFuture<>();
        // So it is skipped when nobody waits any more, and what it throws goes to the asker.
        questions.add(
                (journal, certifier) ->
                        answer.completeAsync(() -> copy.apply(journal, certifier), Runnable::run));
        LockSupport.unpark(service);
        return answer.completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS).join();
    }

    /** Up to where the log is applied; -1: the service has not begun. */
    public long position() {
        return position;
    }

    /** For how long the service has stood still; 0 before it has begun. */
    public long stillNs() {
        return position < 0 ? 0 : System.nanoTime() - workedNs;
    }

    /**
     * @return null: the service has not begun, or had no time within a second.
     */
    public synchronized CellOverview overview() {
        if (position >= 0 && System.nanoTime() - lastNs >= FRESH_NS) {
            last = ask((journal, certifier) -> journal.overview(), WAIT_MS);
            lastNs = System.nanoTime();
        }
        return last;
    }
}
