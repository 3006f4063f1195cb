package io.berth.proof.load;

import io.berth.client.protocol.ClientCounters;
import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Runs an open-loop load on its own thread, until the schedule ends or the load is stopped. Its
 * methods may be called from any other thread.
 */
public class BackgroundLoad implements AutoCloseable {
    private static final Duration AFTER_DEADLINE = Duration.ofSeconds(10);
    private static final long JOIN_MS = 10_000;
    private static final int LEAST_OPEN = 8;

    private final LoadSchedule schedule;
    private final LoadTarget target;
    private final Duration deadline;
    private final LoadGenerator generator;
    private final Thread thread;
    private volatile boolean stopping;
    private volatile boolean abandoned;
    private volatile RuntimeException failure;

    /**
     * Starts the load immediately.
     *
     * @param target the client, with its functions registered; closed with the load.
     * @param listener receives every finished call, on the load's thread.
     */
    public BackgroundLoad(
            final LoadSchedule schedule,
            final LoadTarget target,
            final Duration deadline,
            final Consumer<LoadCall> listener) {
        this.schedule = schedule;
        this.target = target;
        this.deadline = deadline;
        generator = new LoadGenerator(schedule, target);
        thread = BackgroundThread.daemon("berth-load", () -> run(listener));
        thread.start();
    }

    private void run(final Consumer<LoadCall> listener) {
        try {
            generator.run(
                    listener,
                    deadline.plus(AFTER_DEADLINE).toNanos(),
                    () -> !abandoned,
                    nowNs -> {
                        if (stopping) {
                            schedule.endAfter(generator.sent());
                        }
                    });
        } catch (final RuntimeException ex) {
            failure = ex;
        }
    }

    /** Waits for the load to start, and returns that {@link System#nanoTime()}. */
    public long startNs() {
        Await.until(AFTER_DEADLINE, () -> generator.startNs() != 0);
        return generator.startNs();
    }

    public int sent() {
        return generator.sent();
    }

    public int ended() {
        return generator.ended();
    }

    /** Returns the number of calls that were sent and have no outcome yet. */
    public int open() {
        return sent() - ended();
    }

    /** Returns the ID that the balancer gave the client, or 0 if it has none yet. */
    public long clientId() {
        return target.clientId();
    }

    public ClientCounters counters() {
        return target.counters();
    }

    /** Returns whether all calls have finished or the load was abandoned. */
    public boolean isOver() {
        return abandoned || !thread.isAlive();
    }

    /** Rethrows the exception that terminated the load's thread, if any. */
    public void failIfBroken() {
        if (failure != null) {
            throw failure;
        }
    }

    /** Waits until {@code count} more calls finish, or throws {@link Failure} on timeout. */
    public void awaitMoreEnds(final int count, final Duration limit) {
        final int wanted = ended() + count;
        Await.until(limit, () -> ended() >= wanted || isOver());
        failIfBroken();
        if (ended() < wanted && !abandoned) {
            throw new Failure(
                    "waited %d s for %d calls to finish; %d are missing"
                            .formatted(limit.toSeconds(), count, wanted - ended()));
        }
    }

    /**
     * Waits at least {@code time}, and until calls finish and {@link #isFlowing} holds.
     *
     * @throws Failure if that takes longer than {@code limit}.
     */
    public void awaitFlowing(final Duration time, final Duration limit) {
        final long fromNs = System.nanoTime();
        final int before = ended();
        final boolean flows =
                Await.until(
                        limit,
                        () ->
                                isOver()
                                        || System.nanoTime() - fromNs >= time.toNanos()
                                                && ended() > before
                                                && isFlowing());
        failIfBroken();
        if (!flows) {
            throw new Failure(
                    "the load is backed up: %d of %d calls are open after %d s"
                            .formatted(open(), sent(), limit.toSeconds()));
        }
    }

    /** Returns whether the backlog of open calls is at most half a second's worth of calls. */
    public boolean isFlowing() {
        final double seconds = (System.nanoTime() - startNs()) / 1e9;
        return open() <= Math.max(LEAST_OPEN, sent() / seconds / 2);
    }

    /** Stops sending, waits for open calls, and returns how many got no outcome. Idempotent. */
    public int stop() {
        stopping = true;
        final Duration limit = deadline.plus(AFTER_DEADLINE).plus(AFTER_DEADLINE);
        Await.until(limit, () -> !thread.isAlive());
        failIfBroken();
        return open();
    }

    /** Stops the load without waiting for open calls, and closes the client. */
    @Override
    public void close() {
        abandoned = true;
        BackgroundThread.join(thread, JOIN_MS);
        if (!thread.isAlive()) {
            target.close();
        }
    }
}
