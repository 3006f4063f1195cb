package io.berth.simulation.events;

import io.berth.events.Target;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Workers that throttle, fail and die, and let all attempts of one Begin share one run. */
final class Workers {
    static final int FLEET_MB = 1_536;
    static final int LARGEST_MB = 512;

    /** No two tenants use the same function name. */
    static final List<Target> FUNCTIONS =
            List.of(
                    Target.of("a", "plain"),
                    Target.of("a", "shared"),
                    Target.of("a", "reserved"),
                    Target.of("b", "small"),
                    Target.of("b", "large"),
                    Target.of("c", "missing"));

    private static final class Memory {
        int newestAttempt;
        RunResult.Kind result;
        long endMs;
    }

    private final EventSimulation world;
    private final Map<Ledger.Permit, Memory> memories = new IdentityHashMap<>();

    Workers(final EventSimulation world) {
        this.world = world;
    }

    static FunctionCapacity capacity(final Target target) {
        return switch (target.function()) {
            case "plain" -> new FunctionCapacity(true, -1, 6, 256, 1, 0, FLEET_MB);
            case "shared" -> new FunctionCapacity(true, -1, 6, 256, 3, 0, FLEET_MB);
            case "reserved" -> new FunctionCapacity(true, 3, 6, 128, 1, 0, FLEET_MB);
            case "small" -> new FunctionCapacity(true, -1, 100, 128, 1, 1_024, FLEET_MB);
            case "large" -> new FunctionCapacity(true, -1, 100, LARGEST_MB, 1, 1_024, FLEET_MB);
            default -> FunctionCapacity.MISSING;
        };
    }

    void call(
            final Ledger.Permit permit,
            final Target target,
            final int attempt,
            final Consumer<RunResult> ended) {
        final Memory memory = memories.computeIfAbsent(permit, key -> new Memory());
        world.after(
                world.latencyMs(),
                () -> {
                    final RunResult.Kind kind =
                            capacity(target).exists()
                                    ? arrive(permit, memory, attempt)
                                    : RunResult.Kind.NO_FUNCTION;
                    world.after(
                            memory.endMs - world.nowMs(),
                            () -> ended.accept(RunResult.of(kind, "{}")));
                });
    }

    private RunResult.Kind arrive(
            final Ledger.Permit permit, final Memory memory, final int attempt) {
        if (attempt < memory.newestAttempt) {
            world.reach("barred attempt");
            return RunResult.Kind.NOT_RUN;
        }
        memory.newestAttempt = attempt;
        if (attempt > 1 && world.strikes(100)) {
            memory.result = RunResult.Kind.UNKNOWN; // a worker that might know has died
        } else if (memory.result != null) {
            world.reach("remembered run");
        } else if (world.strikes(80)) {
            return world.strikes(100) ? RunResult.Kind.NO_CONCURRENCY : RunResult.Kind.NOT_RUN;
        } else {
            world.ledger.onRun(permit);
            memory.endMs =
                    world.nowMs() + world.random.between(1, world.strikes(400) ? 20_000 : 200);
            memory.result =
                    world.strikes(250)
                            ? RunResult.Kind.ERROR
                            : world.strikes(80) ? RunResult.Kind.UNKNOWN : RunResult.Kind.SUCCESS;
        }
        return memory.result;
    }
}
