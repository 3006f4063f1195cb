package io.berth.node.aeron;

import io.aeron.cluster.PriorityHeapTimerServiceSupplier;
import io.aeron.cluster.TimerService;
import io.aeron.cluster.TimerServiceSupplier;
import io.berth.cluster.SnapshotExchange;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.agrona.collections.Long2LongHashMap;

/**
 * The consensus module's timer service, extended to report the next deadline so that the thread can
 * sleep until then. There is one timer, and occasionally a superseded one.
 */
public final class DueTimers implements TimerServiceSupplier {
    private static final long NONE = Long.MAX_VALUE;

    /**
     * A later deadline stems from before the clock was set back. An early timer is harmless (rule
     * 8).
     */
    private static final long LONGEST_DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    private final Long2LongHashMap deadlines = new Long2LongHashMap(NONE);
    private IntSupplier afterPoll = () -> 0;
    private Consumer<BooleanSupplier> snapshots = appender -> {};

    /** Sets work that follows each poll of the timers. */
    void afterPoll(final IntSupplier work) {
        afterPoll = work;
    }

    /** Sets work before each poll, which is given the means to append a snapshot's entry. */
    void beforePoll(final Consumer<BooleanSupplier> work) {
        snapshots = work;
    }

    @Override
    public TimerService newInstance(
            final TimeUnit timeUnit, final TimerService.TimerHandler handler) {
        deadlines.clear();
        return new Timers(
                new PriorityHeapTimerServiceSupplier()
                        .newInstance(timeUnit, timer -> hasFired(handler, timer)),
                () -> handler.onTimerEvent(SnapshotExchange.TIMER_ID));
    }

    private boolean hasFired(final TimerService.TimerHandler handler, final long timer) {
        final boolean hasFired = handler.onTimerEvent(timer);
        if (hasFired) {
            deadlines.remove(timer);
        }
        return hasFired;
    }

    /**
     * Returns the earliest deadline in cluster time, or {@link Long#MAX_VALUE} if there is none.
     */
    long nextDeadline() {
        return deadlines.isEmpty() ? NONE : deadlines.minValue();
    }

    private final class Timers implements TimerService {
        private final TimerService timers;
        private final BooleanSupplier snapshotAppender;

        Timers(final TimerService timers, final BooleanSupplier snapshotAppender) {
            this.timers = timers;
            this.snapshotAppender = snapshotAppender;
        }

        @Override
        public int poll(final long now) {
            if (!deadlines.isEmpty() && nextDeadline() - now > LONGEST_DELAY_NS) {
                for (final long timer : List.copyOf(deadlines.keySet())) {
                    scheduleTimerForCorrelationId(timer, now + LONGEST_DELAY_NS);
                }
            }
            snapshots.accept(snapshotAppender);
            return timers.poll(now) + afterPoll.getAsInt();
        }

        @Override
        public void scheduleTimerForCorrelationId(final long correlationId, final long deadline) {
            // A deposed leader restores the timers of its uncommitted entries.
            if (correlationId != SnapshotExchange.TIMER_ID) {
                deadlines.put(correlationId, deadline);
                timers.scheduleTimerForCorrelationId(correlationId, deadline);
            }
        }

        @Override
        public boolean cancelTimerByCorrelationId(final long correlationId) {
            deadlines.remove(correlationId);
            return timers.cancelTimerByCorrelationId(correlationId);
        }

        @Override
        public void snapshot(final TimerSnapshotTaker snapshotTaker) {
            timers.snapshot(snapshotTaker);
        }

        @Override
        public void currentTime(final long now) {
            timers.currentTime(now);
        }
    }
}
