package io.berth.proof.load;

import io.berth.concurrent.Await;
import java.time.Duration;
import java.util.List;

/**
 * Detects leaked slots without trusting any counter: it makes as many simultaneous calls as the
 * function's concurrency limit allows. A leaked slot would keep one call waiting for another.
 */
public final class SlotProbe {
    private static final Duration OFTEN = Duration.ofNanos(200_000);

    private SlotProbe() {}

    /**
     * The result of a probe.
     *
     * @param together the calls that were placed before the first call finished.
     * @param otherEnd the outcome of one failed call, or "" if all completed.
     */
    public record Seen(int calls, int completed, int together, String otherEnd) {
        private static Seen of(final int calls, final List<LoadCall> ended) {
            final long firstEndNs =
                    ended.stream().mapToLong(LoadCall::endNs).min().orElse(Long.MAX_VALUE);
            return new Seen(
                    calls,
                    (int) ended.stream().filter(LoadCall::isOk).count(),
                    (int)
                            ended.stream()
                                    .filter(call -> call.isPlaced() && call.placedNs() < firstEndNs)
                                    .count(),
                    ended.stream()
                            .filter(call -> !call.isOk())
                            .map(LoadCall::endText)
                            .findFirst()
                            .orElse(""));
        }

        /** Whether all ran at the same time. */
        public boolean holds() {
            return together == calls && completed == calls;
        }

        /** Whether all completed, and exactly those waited whose slots rule 67 sets aside. */
        public boolean holdsHalved() {
            return together == calls - calls / 2 && completed == calls;
        }

        @Override
        public String toString() {
            return "%s of %s ran at the same time, %s completed%s"
                    .formatted(
                            together,
                            calls,
                            completed,
                            otherEnd.isEmpty() ? "" : ", one call had the outcome " + otherEnd);
        }
    }

    /**
     * Probes a function that no other client is calling. The workers must have enough capacity.
     *
     * @param target the client, used only by this thread; its listener is replaced.
     * @param limit the function's concurrency limit.
     * @param runTime each call's duration, which must be much longer than a cold start.
     * @param patience how long to wait for the outcomes.
     */
    public static Seen run(
            final LoadTarget target,
            final int functionIndex,
            final int limit,
            final Duration runTime,
            final Duration patience) {
        final CallLog ended = new CallLog();
        target.listener(ended);
        final long nowNs = System.nanoTime();
        for (int call = 0; call < limit; call++) {
            target.invoke(call, functionIndex, runTime.toNanos(), nowNs);
        }
        Await.until(
                patience,
                OFTEN,
                () -> {
                    target.poll();
                    return ended.all().size() == limit;
                });
        return Seen.of(limit, ended.all());
    }
}
