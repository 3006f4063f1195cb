package io.berth.bench;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures all log entries of the death of a worker with 1,000 sandboxes, 200 of them busy: its
 * session closes, a new incarnation registers, and the old sandboxes are removed.
 */
@BenchmarkMode(Mode.SingleShotTime)
public class WorkerDeathBenchmark extends FleetBenchmark {
    private static final int BUSY_OF_EACH = 20;
    private static final long STEP_NS = 100_000;

    private LargeWorker large;

    @Override
    public void build() {
        super.build();
        large = new LargeWorker(fleet, LargeWorker.SANDBOXES);
    }

    @Setup(Level.Invocation)
    public void fill() {
        fleet.out.placements.clear();
        Storm.settle(fleet);
        large.fill(fleet);
        large.call(fleet, BUSY_OF_EACH);
    }

    @Benchmark
    public long workerDeath() {
        fleet.closeWorker(large.worker);
        fleet.workerHello(large.worker, LargeWorker.SANDBOXES, LargeWorker.LABEL);
        while (fleet.heart.hasWork()) {
            fleet.advance(STEP_NS);
        }
        return fleet.out.consumed();
    }
}
