package io.berth.cluster;

import io.berth.placement.view.CallJournal;
import io.berth.placement.view.ClusterOverview;
import io.berth.placement.view.PoolStatus;
import io.berth.placement.view.ServerStatus;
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
 * Lets other threads query the service. Callers block, but the service never does, and it copies
 * state only on request.
 */
public final class ServiceWindow implements ServiceProgress {
    /** How long an overview is cached, which limits the copying that callers can cause. */
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long WAIT_MS = 1_000;
    private static final long LONG_WAIT_MS = 5_000;
    private static final int QUESTIONS_A_TURN = 64;

    private final Queue<BiConsumer<CallJournal, PlacementCertifier>> questions =
            new ConcurrentLinkedQueue<>();
    private final DigestTrail trail = new DigestTrail();
    private final ChangeSignal changes = new ChangeSignal();
    private Thread service;
    private volatile long position = -1;
    private volatile long workedNs;
    private ClusterOverview last;
    private volatile List<ServerStatus> lastServers = List.of();
    private volatile List<PoolStatus> lastPools = List.of();
    private long lastNs = System.nanoTime() - FRESH_NS;

    /** Runs pending queries. Called on the service's thread between log entries. */
    void poll(
            final long logPosition, final CallJournal journal, final PlacementCertifier certifier) {
        service = Thread.currentThread();
        workedNs = System.nanoTime();
        position = logPosition;
        changes.poll(journal);
        for (int i = 0; i < QUESTIONS_A_TURN && !questions.isEmpty(); i++) {
            questions.remove().accept(journal, certifier);
        }
    }

    public ChangeSignal changes() {
        return changes;
    }

    DigestTrail trail() {
        return trail;
    }

    @Override
    public Map<String, Long> digests() throws IOException {
        return look(journal -> trail.copy());
    }

    /** Returns all workers known to the state machine. */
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
     * Omits servers with the worker library, which have no logs, runtimes or secrets of functions.
     */
    public List<WorkerContact> workersWithCode() throws IOException {
        return workers().stream().filter(one -> one.worker().runsCode()).toList();
    }

    /** Runs a query on the service's thread. The query must be quick and must not return null. */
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
        // completeAsync skips the query after a timeout and passes its exceptions to the caller.
        questions.add(
                (journal, certifier) ->
                        answer.completeAsync(() -> copy.apply(journal, certifier), Runnable::run));
        LockSupport.unpark(service);
        return answer.completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS).join();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public long stillNs() {
        return position < 0 ? 0 : System.nanoTime() - workedNs;
    }

    /** Returns an overview, or null if the service has not started or took over a second. */
    public synchronized ClusterOverview overview() {
        if (position >= 0 && System.nanoTime() - lastNs >= FRESH_NS) {
            last =
                    ask(
                            (journal, certifier) -> {
                                lastServers = journal.servers().list("", "", true);
                                lastPools = journal.pools().list("", "", true);
                                return journal.overview();
                            },
                            WAIT_MS);
            lastNs = System.nanoTime();
        }
        return last;
    }

    /** Returns all servers with their addresses, as they were at the last {@link #overview}. */
    public List<ServerStatus> servers() {
        return lastServers;
    }

    /** Returns all pools, as they were at the last {@link #overview}. */
    public List<PoolStatus> pools() {
        return lastPools;
    }
}
