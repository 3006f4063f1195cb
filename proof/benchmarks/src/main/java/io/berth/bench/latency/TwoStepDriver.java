package io.berth.bench.latency;

import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;

/**
 * The base class for two-step operations such as decisions. First the client gets a response, which
 * ends the measured latency; then a worker reports completion and is acknowledged. The client's and
 * workers' sessions all run on the load generator's thread.
 */
abstract class TwoStepDriver implements OperationDriver {
    private final BalancerLink client;
    private final List<BalancerLink> workers;
    private final CompletionQueue[] completions;
    private final BalancerLink.MessageListener clientListener = this::onClientMessage;
    private final BalancerLink.MessageListener[] workerListeners;
    private final AutoCloseable transport;
    private OperationListener listener;
    private LongArrayList held;
    private IntArrayList holders;
    private String fault;

    /** {@code transport} is closed after the sessions. */
    TwoStepDriver(
            final BalancerLink client,
            final List<BalancerLink> workers,
            final AutoCloseable transport) {
        if (workers.isEmpty()) {
            throw new IllegalArgumentException("at least one worker is needed");
        }
        this.client = client;
        this.workers = List.copyOf(workers);
        this.transport = transport;
        completions = new CompletionQueue[workers.size()];
        workerListeners = new BalancerLink.MessageListener[workers.size()];
        for (int i = 0; i < workers.size(); i++) {
            final int worker = i;
            completions[i] = new CompletionQueue();
            workerListeners[i] =
                    (buffer, offset, length) -> onWorkerMessage(worker, buffer, offset, length);
        }
    }

    @Override
    public final int poll(final OperationListener operationListener) {
        listener = operationListener;
        int work = client.poll(clientListener);
        for (int i = 0; i < completions.length; i++) {
            work += workers.get(i).poll(workerListeners[i]);
        }
        final long nowNs = System.nanoTime();
        for (int i = 0; i < completions.length; i++) {
            work += sendCompletions(i, nowNs);
        }
        keepClient(nowNs);
        if (fault != null) {
            throw new IllegalStateException(fault);
        }
        return work;
    }

    private int sendCompletions(final int worker, final long nowNs) {
        final CompletionQueue queue = completions[worker];
        queue.rewindIfUnanswered(nowNs);
        int batches = 0;
        for (int due = queue.due(nowNs); due > 0; due = queue.due(nowNs)) {
            if (!sendBatch(worker, queue, due)) {
                break;
            }
            queue.onSent(due, nowNs);
            batches++;
        }
        return batches + keepWorker(worker, queue, nowNs);
    }

    /** Offers a message on the client's session. */
    final boolean offerOfClient(final DirectBuffer buffer, final int length) {
        return client.offer(buffer, 0, length);
    }

    /** Offers a message on a worker's session. */
    final boolean offerOfWorker(final int worker, final DirectBuffer buffer, final int length) {
        return workers.get(worker).offer(buffer, 0, length);
    }

    /** Records the client's response, and queues the operation's completion for the worker. */
    final void answered(final long operation, final int worker) {
        listener.onAnswered(operation);
        if (held == null) {
            completions[worker].add(operation);
        } else {
            held.addLong(operation);
            holders.addInt(worker);
        }
    }

    /** Holds back all completions until {@link #release()}. */
    final void hold() {
        held = new LongArrayList();
        holders = new IntArrayList();
    }

    /** Queues the completions that were held back. */
    final void release() {
        final LongArrayList operations = held;
        held = null;
        for (int i = 0; i < operations.size(); i++) {
            completions[holders.getInt(i)].add(operations.getLong(i));
        }
        holders = null;
    }

    /** Queues a worker event other than a completion. {@code item} must be negative. */
    final void tell(final int worker, final long item) {
        completions[worker].add(item);
    }

    /** Finishes the operations whose events the balancer has acknowledged, up to {@code number}. */
    final void acknowledged(final int worker, final long number) {
        final CompletionQueue queue = completions[worker];
        final long first = queue.firstUnacknowledged();
        if (!queue.acknowledge(number, System.nanoTime())) {
            fault("worker " + worker + " got an acknowledgement for an unknown event");
            return;
        }
        for (long i = first; i <= number; i++) {
            final long item = queue.item(i);
            if (item >= 0) {
                listener.onFinished(item);
            }
        }
    }

    final int workerCount() {
        return completions.length;
    }

    /** Records an error, which fails the load after the current callback has returned. */
    final void fault(final String line) {
        if (fault == null) {
            fault = line;
        }
    }

    abstract void onClientMessage(DirectBuffer buffer, int offset, int length);

    abstract void onWorkerMessage(int worker, DirectBuffer buffer, int offset, int length);

    /** Sends the next {@code count} queued events in one message; returns false if not sent. */
    abstract boolean sendBatch(int worker, CompletionQueue queue, int count);

    /** Lets a worker send heartbeats. Called on every poll; returns a work count. */
    int keepWorker(final int worker, final CompletionQueue queue, final long nowNs) {
        return 0;
    }

    /** Lets the client resend requests that had no response. Called on every poll. */
    void keepClient(final long nowNs) {}

    @Override
    public final void close() {
        CloseHelper.quietClose(client);
        CloseHelper.quietCloseAll(workers);
        CloseHelper.quietClose(transport);
    }
}
