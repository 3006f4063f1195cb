package io.berth.events;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Sends submitted events in batches, so that they share a signature and a disk sync. */
final class Submitter {
    private static final int SENDERS = 2;
    private static final long MAX_QUEUED_BYTES = 64 << 20;

    /** More than the encoding of an event needs besides its payload and its texts. */
    private static final int EVENT_BYTES = 176;

    private final StoreLeader leader;
    private final long timeoutNs;
    private final Executor threads =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-event-submit"));

    // Guarded by this.
    private final Queue<Submission> queue = new ArrayDeque<>();
    private long queuedBytes;
    private int senders;

    private record Submission(
            NewEvent event, int bytes, long deadlineNs, CompletableFuture<Outcome> outcome) {
        Operation operation() {
            return event.tenantId().isEmpty() ? Operation.ACCEPT : Operation.ACCEPT_WITH_TENANT_IDS;
        }
    }

    Submitter(final StoreLeader leader, final long timeoutNs) {
        this.leader = leader;
        this.timeoutNs = timeoutNs;
    }

    synchronized CompletableFuture<Outcome> submit(final NewEvent event) {
        final int bytes = encodedBytes(event);
        if (queuedBytes + bytes > MAX_QUEUED_BYTES) {
            return CompletableFuture.completedFuture(Outcome.UNAVAILABLE);
        }
        final Submission submission =
                new Submission(
                        event, bytes, System.nanoTime() + timeoutNs, new CompletableFuture<>());
        queue.add(submission);
        queuedBytes += bytes;
        if (senders < SENDERS) {
            senders++;
            threads.execute(this::sendAll);
        }
        return submission.outcome;
    }

    /** Returns an upper bound, as UTF-8 needs at most three bytes for a character. */
    private static int encodedBytes(final NewEvent event) {
        final Target target = event.target();
        final int characters =
                target.tenant().length()
                        + target.qualifiedName().length()
                        + target.region().length()
                        + event.traceId().length()
                        + event.tenantId().length();
        return EVENT_BYTES + 3 * characters + event.payload().length;
    }

    private void sendAll() {
        for (List<Submission> batch = take(); !batch.isEmpty(); batch = take()) {
            final List<Outcome> outcomes = send(batch);
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i)
                        .outcome
                        .complete(i < outcomes.size() ? outcomes.get(i) : Outcome.UNKNOWN);
            }
        }
    }

    /** Returns the next batch. If it is empty, the calling sender must end. */
    private synchronized List<Submission> take() {
        final List<Submission> batch = new ArrayList<>();
        int bytes = 0;
        while (!queue.isEmpty()
                && batch.size() < Page.MAX_ITEMS
                && (batch.isEmpty() || batch.get(0).operation() == queue.peek().operation())
                && bytes + queue.peek().bytes <= Operation.MAX_BODY_BYTES) {
            bytes += queue.peek().bytes;
            batch.add(queue.remove());
        }
        queuedBytes -= bytes;
        senders -= batch.isEmpty() ? 1 : 0;
        return batch;
    }

    private List<Outcome> send(final List<Submission> batch) {
        final long deadlineNs = batch.get(batch.size() - 1).deadlineNs;
        if (System.nanoTime() - deadlineNs >= 0) {
            return Collections.nCopies(batch.size(), Outcome.UNAVAILABLE);
        }
        try {
            final StoreLeader.Reply reply =
                    leader.ask(
                            ControlChannel.request(
                                    batch.get(0).operation().path(),
                                    Operation.CLIENT_LEVEL,
                                    Integer.toString(NewEvent.TENANT_ID_LEVEL)),
                            Cbor.write(batch.stream().map(Submission::event).toList()),
                            deadlineNs);
            // A refusal does not undo an earlier attempt whose entry is still on its way.
            return Stream.of(Cbor.read(reply.body(), Outcome[].class))
                    .map(
                            outcome ->
                                    !outcome.isAccepted()
                                                    && outcome != Outcome.CONFLICT
                                                    && reply.isRepeat().getAsBoolean()
                                            ? Outcome.UNKNOWN
                                            : outcome)
                    .toList();
        } catch (final RuntimeException failure) {
            return Collections.nCopies(
                    batch.size(),
                    failure instanceof EventStoreException known
                            ? known.outcome()
                            : Outcome.UNKNOWN);
        }
    }
}
