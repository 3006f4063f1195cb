package io.berth.proof.simulate;

import io.berth.proof.trace.TraceRandom;
import io.berth.schemas.protocol.PlacementKind;
import java.util.Arrays;
import java.util.List;

/**
 * For comparison: one proxy that sends each call to the worker with the fewest open calls. Every
 * function is always warm on every worker, without a bound and without using memory.
 */
final class LeastConnections implements CallTarget {
    private static final int TIES_PART = -6;

    private final Timeline time;
    private final List<SharedCpus> workers;
    private final DayMeter meter;
    private final TraceRandom random;
    private final Timeline.Link toWorkers;
    private final Timeline.Link[] fromWorkers;
    private final int[] open;

    LeastConnections(
            final Timeline time,
            final List<SharedCpus> workers,
            final DayMeter meter,
            final long seed) {
        this.time = time;
        this.workers = workers;
        this.meter = meter;
        random = TraceRandom.of(seed, TIES_PART, 0);
        toWorkers = time.new Link(Timeline.DIRECT_DELAY_NS);
        fromWorkers = new Timeline.Link[workers.size()];
        Arrays.setAll(fromWorkers, worker -> time.new Link(Timeline.DIRECT_DELAY_NS));
        open = new int[workers.size()];
    }

    @Override
    public void call(final Call call) {
        final int worker = leastConnected();
        open[worker]++;
        toWorkers.send(() -> run(worker, call));
    }

    /** Returns the worker with the fewest open calls, and breaks ties at random. */
    private int leastConnected() {
        int best = 0;
        int ties = 1;
        for (int worker = 1; worker < open.length; worker++) {
            if (open[worker] < open[best]) {
                best = worker;
                ties = 1;
            } else if (open[worker] == open[best] && random.nextDouble() * ++ties < 1) {
                best = worker;
            }
        }
        return best;
    }

    private void run(final int worker, final Call call) {
        final long begunNs = time.nowNs();
        final Runnable respond =
                () -> {
                    final long ranNs = time.nowNs() - begunNs;
                    fromWorkers[worker].send(() -> end(worker, call, ranNs));
                };
        workers.get(worker)
                .begin(new SharedCpus.Job(respond), call.cpuNs(), call.runNs() - call.cpuNs());
    }

    private void end(final int worker, final Call call, final long ranNs) {
        open[worker]--;
        meter.completed(call, PlacementKind.WARM, call.arrivedNs(), ranNs, false);
        call.onEnd().run();
    }
}
