package io.berth.bench;

import io.berth.placement.PlacementCommands;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Setup;

/** Measures keep-alive expiry, StopSandbox and Stopped per sandbox, for 1,000 at a time. */
@BenchmarkMode(Mode.SingleShotTime)
public class ExpiryBenchmark extends FleetBenchmark {
    private static final int SANDBOXES = 1_000;
    private static final int FUNCTIONS = 10;
    private static final int MEMORY_MB = 16;
    private static final long KEEP_ALIVE_NS = 20 * Fleet.MS;
    private static final long NONE_RESERVED = PlacementCommands.FunctionSettings.NONE_RESERVED;

    private int firstFunction;

    @Override
    public void build() {
        super.build();
        firstFunction = fleet.functions;
        for (int i = 0; i < FUNCTIONS; i++) {
            fleet.addFunction(
                    LargeWorker.settings(
                            "short-" + i,
                            "tenant-storm",
                            "",
                            KEEP_ALIVE_NS,
                            NONE_RESERVED,
                            MEMORY_MB));
        }
    }

    /** Starts the sandboxes that will expire. */
    @Setup(Level.Invocation)
    public void fill() {
        for (int i = 0; i < FUNCTIONS; i++) {
            FleetBuilder.fill(fleet, firstFunction + i, SANDBOXES / FUNCTIONS);
        }
    }

    @Benchmark
    @OperationsPerInvocation(SANDBOXES)
    public long expiry() {
        fleet.advance(KEEP_ALIVE_NS);
        Storm.settle(fleet);
        return fleet.out.consumed();
    }
}
