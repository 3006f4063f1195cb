package io.berth.bench.latency;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Runs the measurement loops, and checks that each operation gets one response and finishes once.
 * Single-threaded, and free of allocation while a load runs.
 */
public final class LoadRunner {
    private static final long DRAIN_LIMIT_NS = TimeUnit.SECONDS.toNanos(20);
    private static final int SLOT_BITS =
            Integer.numberOfTrailingZeros(OperationDriver.MAX_OUTSTANDING);

    /**
     * The shortest wait for a response, since socket waits have millisecond resolution. An
     * operation that falls due during the wait is sent late, which counts towards its latency.
     */
    private static final long ANSWER_WAIT_NS = TimeUnit.MICROSECONDS.toNanos(1_100);

    private static final byte FREE = 0;
    private static final byte OFFERED = 1;
    private static final byte ANSWERED = 2;

    private final OperationDriver driver;
    private final IdleStrategy idle;
    private final NanoClock clock;
    private final long drainLimitNs;
    private final OperationListener listener = new Answers();
    private final Histogram latencyNs = LoadResult.newHistogram();
    private final Histogram latenessNs = LoadResult.newHistogram();

    private final long[] operations;
    private final long[] startedNs;
    private final byte[] states;
    private final int[] freeSlots;
    private int free;
    private long operationCount;
    private int outstanding;

    private long pending;
    private boolean hasPending;
    private long pendingSinceNs;

    private long sent;
    private long finishedInTime;
    private long endNs;
    private String fault;

    public LoadRunner(
            final OperationDriver driver, final IdleStrategy idle, final NanoClock clock) {
        this(driver, idle, clock, DRAIN_LIMIT_NS);
    }

    /** {@code drainLimitNs} is how long to wait for outstanding operations after a load. */
    LoadRunner(
            final OperationDriver driver,
            final IdleStrategy idle,
            final NanoClock clock,
            final long drainLimitNs) {
        this.driver = driver;
        this.idle = idle;
        this.clock = clock;
        this.drainLimitNs = drainLimitNs;
        final int most = driver.mostOutstanding();
        if (most < 1 || most > OperationDriver.MAX_OUTSTANDING) {
            throw new IllegalArgumentException("most outstanding: " + most);
        }
        operations = new long[most];
        startedNs = new long[most];
        states = new byte[most];
        freeSlots = new int[most];
        for (int slot = 0; slot < most; slot++) {
            freeSlots[slot] = most - 1 - slot;
        }
        free = most;
    }

    /** Polls the driver between loads, to keep its sessions alive. */
    public void idle() {
        driver.poll(listener);
        failOnFault();
    }

    /**
     * Runs one load and waits until all its operations have finished.
     *
     * @throws IllegalStateException if a response is missing or duplicated, or the driver failed.
     */
    public LoadResult run(final Load load) {
        if (load.window() > operations.length) {
            throw new IllegalArgumentException(
                    "the window is above " + operations.length + " operations");
        }
        latencyNs.reset();
        latenessNs.reset();
        sent = 0;
        finishedInTime = 0;
        idle.reset();
        final long startNs = clock.nanoTime();
        endNs = startNs + load.durationNs();
        final long unsent =
                load.mode() == Load.Mode.OPEN
                        ? runOpen(load.ratePerS(), startNs)
                        : runWindow(load.mode() == Load.Mode.CLOSED ? 1 : load.window());
        final long elapsedNs = clock.nanoTime() - startNs;
        drain();
        return new LoadResult(
                sent, finishedInTime, unsent, elapsedNs, latencyNs.copy(), latenessNs.copy());
    }

    private long runWindow(final int window) {
        long nowNs = clock.nanoTime();
        while (nowNs - endNs < 0) {
            int work = 0;
            while (outstanding < window && offer(hasPending ? pendingSinceNs : nowNs)) {
                work++;
                nowNs = clock.nanoTime();
            }
            poll(work, endNs);
            nowNs = clock.nanoTime();
        }
        return 0;
    }

    /** Sends at a fixed rate, and returns the number of due operations that were never sent. */
    private long runOpen(final long ratePerS, final long startNs) {
        final long durationNs = endNs - startNs;
        long number = 0;
        long dueNs = startNs;
        long nowNs = clock.nanoTime();
        while (nowNs - endNs < 0) {
            int work = 0;
            while (dueNs - nowNs <= 0 && free > 0 && offer(dueNs)) {
                latenessNs.recordValue(Math.max(0, nowNs - dueNs));
                number++;
                dueNs = startNs + dueAfterNs(number, ratePerS);
                work++;
                nowNs = clock.nanoTime();
            }
            poll(work, outstanding == 0 ? dueNs : Math.max(dueNs, nowNs + ANSWER_WAIT_NS));
            nowNs = clock.nanoTime();
        }
        giveUpPending();
        final long planned = durationNs * ratePerS / TimeUnit.SECONDS.toNanos(1);
        for (long late = number; late < planned; late++) {
            latencyNs.recordValue(Math.max(0, nowNs - startNs - dueAfterNs(late, ratePerS)));
        }
        return Math.max(0, planned - number);
    }

    private static long dueAfterNs(final long number, final long ratePerS) {
        return (long) (number * 1e9 / ratePerS);
    }

    private void poll(final int workBefore, final long untilNs) {
        final int work = workBefore + driver.poll(listener);
        failOnFault();
        driver.idle(
                idle, work, work > 0 || hasPending ? 0 : Math.max(0, untilNs - clock.nanoTime()));
    }

    private void drain() {
        giveUpPending();
        final long limitNs = clock.nanoTime() + drainLimitNs;
        while (outstanding > 0) {
            poll(0, limitNs);
            if (clock.nanoTime() - limitNs >= 0) {
                throw new IllegalStateException(
                        String.format(
                                "%s of %s operations were not finished %s ms after the last was sent",
                                outstanding, sent, TimeUnit.NANOSECONDS.toMillis(drainLimitNs)));
            }
        }
    }

    /** Offers an operation. Returns false on back pressure; the next call then retries it. */
    private boolean offer(final long sinceNs) {
        if (!hasPending) {
            final int slot = freeSlots[--free];
            pending = operationCount++ << SLOT_BITS | slot;
            pendingSinceNs = sinceNs;
            hasPending = true;
            operations[slot] = pending;
            states[slot] = OFFERED;
            startedNs[slot] = sinceNs;
        }
        // Count the operation first, because the response may arrive during offer().
        outstanding++;
        sent++;
        if (driver.offer(pending)) {
            hasPending = false;
            return true;
        }
        outstanding--;
        sent--;
        return false;
    }

    /** Withdraws the operation that the transport has not accepted, if there is one. */
    private void giveUpPending() {
        if (hasPending) {
            hasPending = false;
            final int slot = OperationDriver.slot(pending);
            states[slot] = FREE;
            freeSlots[free++] = slot;
        }
    }

    private void failOnFault() {
        if (fault != null) {
            throw new IllegalStateException(fault);
        }
    }

    /** Records responses. Errors are saved for the loop, as a transport callback must not throw. */
    private final class Answers implements OperationListener {
        @Override
        public void onAnswered(final long operation) {
            final int slot = OperationDriver.slot(operation);
            if (!isOpen(operation, slot) || states[slot] != OFFERED) {
                fault = "operation " + (operation >> SLOT_BITS) + " was answered twice or unasked";
                return;
            }
            states[slot] = ANSWERED;
            latencyNs.recordValue(Math.max(0, clock.nanoTime() - startedNs[slot]));
        }

        @Override
        public void onFinished(final long operation) {
            final int slot = OperationDriver.slot(operation);
            if (!isOpen(operation, slot) || states[slot] != ANSWERED) {
                fault =
                        "operation "
                                + (operation >> SLOT_BITS)
                                + " was finished twice or without an answer";
                return;
            }
            states[slot] = FREE;
            freeSlots[free++] = slot;
            outstanding--;
            if (clock.nanoTime() - endNs < 0) {
                finishedInTime++;
            }
        }

        private boolean isOpen(final long operation, final int slot) {
            return slot < operations.length && operations[slot] == operation;
        }
    }
}
