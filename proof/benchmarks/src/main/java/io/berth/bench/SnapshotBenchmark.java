package io.berth.bench;

import io.berth.placement.PlacementStateMachine;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Setup;

/** Measures writing a snapshot of the whole state to memory, and loading it. */
@BenchmarkMode(Mode.SingleShotTime)
public class SnapshotBenchmark extends FleetBenchmark {
    private HeartImage image;

    @Override
    public void build() {
        super.build();
        image = new HeartImage();
        image.write(fleet.heart);
    }

    /** Collects the previous iteration's garbage before the measurement. */
    @Setup(Level.Invocation)
    public void collect() {
        System.gc();
    }

    @Benchmark
    public long snapshotWrite() {
        image.write(fleet.heart);
        return image.bytes();
    }

    @Benchmark
    public PlacementStateMachine snapshotLoad() {
        return image.load(fleet.out);
    }
}
