package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.MS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.payload.RunState;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Workers with one slot each, as the section "Worker" of docs/internals/protocol/bookings.md says.
 * Checks that no call begins twice.
 */
final class BookingWorkers {
    private static final long IDLE_NS = 1_000 * MS;

    /** What a worker says when a token holds its slot no more. */
    interface LastWord {
        void of(int worker, long token, long lastRun);
    }

    private static final class Worker {
        final int number;
        boolean isDead;
        long token;
        long lastRun;
        boolean isBooked;
        boolean isOver = true;
        BookingCell.Task running;
        long runs;
        Runnable answer;

        Worker(final int number) {
            this.number = number;
        }
    }

    private final FaultyNetwork network;
    private final Peers peers;
    private final LastWord lastWord;
    private final List<Worker> workers = new ArrayList<>();

    BookingWorkers(
            final FaultyNetwork network,
            final Peers peers,
            final int count,
            final LastWord lastWord) {
        this.network = network;
        this.peers = peers;
        this.lastWord = lastWord;
        for (int i = 0; i < count; i++) {
            workers.add(new Worker(i));
        }
    }

    boolean hasHeardOf(final int number, final long token) {
        return workers.get(number).token >= token;
    }

    void kill(final int number) {
        workers.get(number).isDead = true;
        workers.get(number).running = null;
    }

    /** Another process: it knows nothing, and takes no token up to this one. */
    void replace(final int number, final long lastToken) {
        final Worker worker = new Worker(number);
        worker.token = lastToken;
        worker.lastRun = Long.MAX_VALUE;
        workers.set(number, worker);
    }

    /** Ends what the token holds, at once or with its run. */
    void command(final int number, final long token, final boolean interrupts) {
        final Worker worker = workers.get(number);
        network.later(
                network.random.nextInt(2_000_000),
                () -> {
                    if (worker.isDead || token < worker.token) {
                        return;
                    }
                    if (token > worker.token) {
                        take(worker, token, false);
                    }
                    if (interrupts && worker.running != null) {
                        finish(worker, worker.running, RunEnd.CANCELLED);
                    }
                    over(worker);
                });
    }

    private void take(final Worker worker, final long token, final boolean isBooked) {
        worker.token = token;
        worker.lastRun = 0;
        worker.isBooked = isBooked;
        worker.isOver = false;
        worker.answer = null;
    }

    /** At once, or with the run that goes on. */
    private void over(final Worker worker) {
        if (!worker.isOver) {
            worker.isOver = true;
            if (worker.running == null) {
                lastWord.of(worker.number, worker.token, worker.lastRun);
            }
        }
    }

    void onRun(final Placement run, final BookingCell.Task task) {
        final Worker worker = workers.get((int) run.sandboxId);
        if (worker.isDead) {
            return;
        }
        final long number = run.isBooking() ? run.sequence : 1;
        if (run.token > worker.token) {
            take(worker, run.token, run.isBooking());
        }
        if (run.token < worker.token || number < worker.lastRun) {
            refuse(run);
        } else if (number == worker.lastRun) {
            repeat(worker, run);
        } else if (worker.isOver || worker.running != null || network.happens(20)) {
            over(worker);
            final long lastRun = worker.lastRun;
            if (run.isBooking()) {
                network.deliver(
                        () ->
                                peers.onBookingRefused(
                                        network.now, run.requestSlot, number, run.token, lastRun));
            } else {
                refuse(run);
            }
        } else {
            begin(worker, run, number, task);
        }
    }

    private void begin(
            final Worker worker,
            final Placement run,
            final long number,
            final BookingCell.Task task) {
        BookingCell.check(++task.begins == 1 || task.isSafe, task, "begins again");
        BookingCell.check(task.end != ClientEnd.NOT_RUN, task, "begins after its end");
        worker.lastRun = number;
        worker.running = task;
        worker.answer = null;
        final long since = ++worker.runs;
        final UnsafeBuffer result = new UnsafeBuffer(("" + task.number).getBytes(UTF_8));
        worker.answer =
                () ->
                        peers.onResult(
                                network.now,
                                run.requestSlot,
                                run.sequence,
                                run.invocationId,
                                run.token,
                                1,
                                RunEnd.COMPLETED,
                                result,
                                0,
                                result.capacity());
        network.later(
                network.happens(30)
                        ? network.random.nextInt(400) * MS
                        : network.random.nextInt(2_000_000),
                () -> {
                    if (worker.runs == since && worker.running == task) {
                        finish(worker, task, RunEnd.COMPLETED);
                    }
                });
    }

    private void finish(final Worker worker, final BookingCell.Task task, final RunEnd end) {
        worker.running = null;
        if (end == RunEnd.CANCELLED) {
            worker.answer = null; // as one that was dropped
        } else {
            network.deliver(worker.answer);
            if (network.happens(20)) {
                worker.answer = null;
            }
        }
        if (worker.isOver || !worker.isBooked) {
            worker.isOver = true;
            lastWord.of(worker.number, worker.token, worker.lastRun);
            return;
        }
        final long since = worker.runs;
        final long token = worker.token;
        network.later(
                IDLE_NS,
                () -> {
                    if (worker.runs == since && worker.token == token && !worker.isDead) {
                        over(worker);
                    }
                });
    }

    private void repeat(final Worker worker, final Placement run) {
        if (worker.running != null) {
            network.deliver(
                    () ->
                            peers.onRunStatus(
                                    network.now,
                                    run.requestSlot,
                                    run.sequence,
                                    run.invocationId,
                                    run.token,
                                    RunState.RUNNING));
        } else if (worker.answer != null) {
            network.deliver(worker.answer);
        } else {
            refuse(run);
        }
    }

    private void refuse(final Placement run) {
        network.deliver(
                () ->
                        peers.onRunRefused(
                                network.now,
                                run.requestSlot,
                                run.sequence,
                                run.invocationId,
                                run.token,
                                RefuseReason.STALE));
    }
}
