package io.berth.bench;

import io.berth.placement.PlacementCommands;
import io.berth.schemas.protocol.WorkerEventKind;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures a sandbox's whole life cycle: an Invoke that must wait, StartSandbox, Started, the
 * placement, Completed, the expiry of a 1 ms keep-alive, StopSandbox and Stopped.
 */
public class ColdStartBenchmark extends FleetBenchmark {
    private static final int MAX_FUNCTIONS = 1_000;
    private static final long STEP_NS = 10_000;
    private static final int MEMORY_MB = 16;
    private static final long NONE_RESERVED = PlacementCommands.FunctionSettings.NONE_RESERVED;

    private int firstFunction;
    private int functions;
    private int next;

    @Override
    public void build() {
        super.build();
        firstFunction = fleet.functions;
        functions = Math.min(MAX_FUNCTIONS, fleet.plan.functions());
        for (int i = 0; i < functions; i++) {
            fleet.addFunction(
                    LargeWorker.settings(
                            "cold-" + i,
                            "tenant-" + i % fleet.plan.tenants(),
                            "",
                            Fleet.MS,
                            NONE_RESERVED,
                            MEMORY_MB));
        }
    }

    /** Checks that the fleet has returned to its initial state. */
    @TearDown(Level.Trial)
    public void check() {
        Storm.pass(fleet, 2 * Fleet.MS);
        Storm.settle(fleet);
        fleet.checkIdle(sandboxes);
    }

    /** Runs one cold start, and stops earlier sandboxes whose keep-alive has expired. */
    @Benchmark
    public long coldStart() {
        final Fleet cell = fleet;
        cell.advance(STEP_NS);
        cell.invoke(firstFunction + next);
        next = next + 1 == functions ? 0 : next + 1;
        cell.advance(STEP_NS);
        cell.startNext();
        cell.advance(STEP_NS);
        cell.completeNext();
        while (!cell.out.stops.isEmpty()) {
            cell.answerSome(cell.out.stops, WorkerEventKind.STOPPED);
        }
        return cell.out.consumed();
    }
}
