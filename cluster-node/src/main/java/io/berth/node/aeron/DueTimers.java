package io.berth.node.aeron;

import io.aeron.cluster.PriorityHeapTimerServiceSupplier;
import io.aeron.cluster.TimerService;
import io.aeron.cluster.TimerServiceSupplier;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2LongHashMap;

/**
 * The timers of a consensus module, which can also tell when the next one is due: its thread waits
 * no longer than that. There is one at a time, and now and then one that it has replaced.
 */
public final class DueTimers implements TimerServiceSupplier {
    private static final long NONE = Long.MAX_VALUE;

    private final Long2LongHashMap deadlines = new Long2LongHashMap(NONE);

    @Override
    public TimerService newInstance(
            final TimeUnit timeUnit, final TimerService.TimerHandler handler) {
        deadlines.clear();
        return new Timers(
                new PriorityHeapTimerServiceSupplier()
                        .newInstance(timeUnit, timer -> hasFired(handler, timer)));
    }

    private boolean hasFired(final TimerService.TimerHandler handler, final long timer) {
        final boolean hasFired = handler.onTimerEvent(timer);
        if (hasFired) {
            deadlines.remove(timer);
        }
        return hasFired;
    }

    /**
     * @return the earliest deadline, in cluster time; {@link Long#MAX_VALUE}: there is no timer.
     */
    long nextDeadline() {
        return deadlines.isEmpty() ? NONE : deadlines.minValue();
    }

    private final class Timers implements TimerService {
        private final TimerService timers;

        Timers(final TimerService timers) {
            this.timers = timers;
        }

        @Override
        public int poll(final long now) {
            return timers.poll(now);
        }

        @Override
        public void scheduleTimerForCorrelationId(final long correlationId, final long deadline) {
            deadlines.put(correlationId, deadline);
            timers.scheduleTimerForCorrelationId(correlationId, deadline);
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
