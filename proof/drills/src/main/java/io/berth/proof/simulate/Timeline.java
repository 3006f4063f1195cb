package io.berth.proof.simulate;

import io.berth.proof.trace.TraceRandom;
import io.berth.simulation.model.VirtualTime;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The virtual time of one run, with the messages that are under way and the alarms that are set.
 */
final class Timeline {
    /** The mean time that a message takes between a client and a worker. */
    static final long DIRECT_DELAY_NS = 100_000;

    /** The mean time that a message takes to or from the balancer, replication included. */
    static final long LOG_DELAY_NS = 500_000;

    private static final int DELAYS_PART = -5;

    private final VirtualTime time = new VirtualTime();

    /** Most messages take no time, and a queue is cheaper than the heap of {@link #time}. */
    private final ArrayDeque<Runnable> immediate = new ArrayDeque<>();

    private final boolean hasDelays;
    private final TraceRandom random;

    Timeline(final boolean hasDelays, final long seed) {
        this.hasDelays = hasDelays;
        random = TraceRandom.of(seed, DELAYS_PART, 0);
    }

    long nowNs() {
        return time.nowNs();
    }

    void at(final long timeNs, final Runnable action) {
        time.at(timeNs, action);
    }

    /** Queues an action to run at the current virtual time, after the current action. */
    void next(final Runnable action) {
        immediate.add(action);
    }

    /** Runs the next timed action, and all that follows from it without delay. */
    void step() {
        time.step();
        for (Runnable action = immediate.poll(); action != null; action = immediate.poll()) {
            action.run();
        }
    }

    /** A process's outgoing network link, which neither loses nor reorders messages. */
    final class Link {
        private final long meanDelayNs;
        private long lastArrivalNs;

        Link(final long meanDelayNs) {
            this.meanDelayNs = meanDelayNs;
        }

        /** Delivers a copy of the message. */
        void send(
                final DirectBuffer message,
                final int offset,
                final int length,
                final Consumer<DirectBuffer> receiver) {
            final byte[] copy = new byte[length];
            message.getBytes(offset, copy);
            send(() -> receiver.accept(new UnsafeBuffer(copy)));
        }

        /** Schedules an arrival after 0.5 to 1.5 times the mean delay, if delays are on. */
        void send(final Runnable arrival) {
            if (hasDelays) {
                final long delayNs = (long) (meanDelayNs * (0.5 + random.nextDouble()));
                lastArrivalNs = Math.max(lastArrivalNs, nowNs() + delayNs);
                at(lastArrivalNs, arrival);
            } else {
                next(arrival);
            }
        }
    }

    /** A one-shot timer that is cheap to reschedule. */
    final class Alarm {
        private final Runnable action;
        private final Runnable check = this::check;
        private long dueNs = Long.MAX_VALUE;
        private long checkNs = Long.MAX_VALUE;

        Alarm(final Runnable action) {
            this.action = action;
        }

        /** Replaces the time at which the action is due; {@link Long#MAX_VALUE} means never. */
        void set(final long timeNs) {
            dueNs = Math.max(timeNs, nowNs());
            if (dueNs < checkNs) {
                checkNs = dueNs;
                at(checkNs, check);
            }
        }

        long dueNs() {
            return dueNs;
        }

        private void check() {
            if (nowNs() != checkNs) {
                return; // an earlier check has replaced this one
            }
            checkNs = Long.MAX_VALUE;
            if (dueNs > nowNs()) {
                set(dueNs);
            } else {
                dueNs = Long.MAX_VALUE;
                action.run();
            }
        }
    }
}
