package io.berth.proof.load;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Sends a schedule's calls when they are due, without waiting for earlier responses (open loop).
 * Latency counts from each call's intended start, which avoids coordinated omission. Only {@link
 * #sent()} and {@link #ended()} may be called from other threads.
 */
public final class LoadGenerator {
    /**
     * The longest idle time, so that the callbacks of {@link #run} are called at least this often.
     */
    private static final long LONGEST_TURN_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The most calls sent per iteration, so that responses are polled while catching up. */
    private static final int MAX_PER_TURN = 16;

    private final LoadSchedule schedule;
    private final LoadTarget target;
    private volatile int sent;
    private volatile int ended;
    private volatile long startNs;

    public LoadGenerator(final LoadSchedule schedule, final LoadTarget target) {
        this.schedule = schedule;
        this.target = target;
    }

    public int sent() {
        return sent;
    }

    public int ended() {
        return ended;
    }

    /** Returns the {@link System#nanoTime()} at which the load started, or 0 until then. */
    public long startNs() {
        return startNs;
    }

    /**
     * Sends all calls and waits for their outcomes, at most {@code drainNs} after the last send.
     *
     * @param goesOn is polled in every iteration; false aborts the run.
     * @param eachTurn is called with the current time in every iteration, and must be quick.
     */
    public void run(
            final Consumer<LoadCall> listener,
            final long drainNs,
            final BooleanSupplier goesOn,
            final LongConsumer eachTurn) {
        target.listener(
                call -> {
                    ended++;
                    listener.accept(call);
                });
        startNs = System.nanoTime();
        long lastSentNs = startNs;
        while (goesOn.getAsBoolean()) {
            final long nowNs = System.nanoTime();
            final int work = sendDue(nowNs) + target.poll();
            eachTurn.accept(nowNs);
            if (sent < schedule.size()) {
                lastSentNs = nowNs;
            } else if (ended >= schedule.size() || nowNs - lastSentNs > drainNs) {
                return;
            }
            target.idle(work, untilNextNs());
        }
    }

    private long untilNextNs() {
        final long mostNs =
                sent < schedule.size()
                        ? startNs + schedule.arrivalNs(sent) - System.nanoTime()
                        : LONGEST_TURN_NS;
        return Math.max(0, Math.min(mostNs, LONGEST_TURN_NS));
    }

    private int sendDue(final long nowNs) {
        int count = 0;
        while (count < MAX_PER_TURN
                && sent < schedule.size()
                && startNs + schedule.arrivalNs(sent) - nowNs <= 0) {
            final int index = sent;
            sent = index + 1;
            target.invoke(
                    index,
                    schedule.functionIndex(index),
                    schedule.runNs(index),
                    startNs + schedule.arrivalNs(index));
            count++;
        }
        return count;
    }
}
