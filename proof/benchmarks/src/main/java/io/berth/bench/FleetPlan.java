package io.berth.bench;

import io.berth.placement.PlacementCommands;
import io.berth.placement.state.ClusterSettings;
import io.berth.schemas.protocol.SandboxKind;

/**
 * The size and shape of a simulated fleet. Equal sandbox counts yield identical fleets.
 *
 * @param sandboxes the idle sandboxes, {@link #MIN_SANDBOXES} to {@link #MAX_SANDBOXES}.
 * @param functions a tenth of the sandboxes, at most 10,000.
 * @param workers one per 200 sandboxes, at least 2.
 * @param tenants one per 100 functions, at least 2.
 * @param spareSandboxes the unused capacity of the sandbox tables.
 */
public record FleetPlan(
        int sandboxes, int functions, int workers, int tenants, int spareSandboxes) {
    public static final int MIN_SANDBOXES = 100;

    /** The largest fleet: what version 1 IDs can address, minus headroom for new sandboxes. */
    public static final int MAX_SANDBOXES = 1_000_000;

    static final int ZONES = 3;
    static final int CLIENTS = 16;
    static final int SLOTS_PER_CLIENT = 256;
    static final int WORKER_MEMORY_MB = 98_304;
    static final int WORKER_SANDBOXES = 4_096;
    static final int TENANT_CONCURRENCY = 1_000_000;
    static final int TENANT_QUEUED = 100_000;

    private static final long MS = 1_000_000L;
    private static final int MAX_FUNCTIONS = 10_000;
    private static final int SANDBOXES_PER_FUNCTION = 10;
    private static final int SANDBOXES_PER_WORKER = 200;
    private static final int FUNCTIONS_PER_TENANT = 100;
    private static final int SPARE = 40_000;
    private static final int LEAST_MEMORY_MB = 128;
    private static final int MEMORY_STEPS = 3;
    static final int RESERVED_EVERY = 10;

    /** The number of workers, and below of functions, that a benchmark may add to the fleet. */
    static final int SPARE_WORKERS = 16;

    static final int SPARE_FUNCTIONS = 8_192;
    private static final long RESERVED = 2_000;
    private static final long TIMEOUT_NS = 3_000 * MS;
    private static final long KEEP_ALIVE_NS = 3_600_000 * MS;
    private static final long START_UP_NS = 100 * MS;
    private static final int MAX_QUEUED = 10_000;

    public static FleetPlan of(final int sandboxes) {
        if (sandboxes < MIN_SANDBOXES || sandboxes > MAX_SANDBOXES) {
            throw new IllegalArgumentException(
                    "sandboxes " + sandboxes + " out of " + MIN_SANDBOXES + " to " + MAX_SANDBOXES);
        }
        final int functions = Math.min(MAX_FUNCTIONS, sandboxes / SANDBOXES_PER_FUNCTION);
        return new FleetPlan(
                sandboxes,
                functions,
                Math.max(2, sandboxes / SANDBOXES_PER_WORKER),
                Math.max(2, functions / FUNCTIONS_PER_TENANT),
                SPARE);
    }

    /** Returns the function's number of sandboxes. The counts differ by at most one. */
    int sandboxesOf(final int function) {
        return sandboxes / functions + (function < sandboxes % functions ? 1 : 0);
    }

    /** Returns the default cluster settings, with tables sized for this fleet. */
    ClusterSettings cellSettings() {
        final ClusterSettings d = ClusterSettings.defaults(42, 1, 2);
        return d.with(
                s -> {
                    s.tenantConcurrency = TENANT_CONCURRENCY;
                    s.maxSandboxes = sandboxes + spareSandboxes;
                });
    }

    /** Cycles through three memory sizes, and gives every tenth function reserved concurrency. */
    PlacementCommands.FunctionSettings functionSettings(final int function) {
        return functionSettings(
                function,
                function % RESERVED_EVERY == 0
                        ? RESERVED
                        : PlacementCommands.FunctionSettings.NONE_RESERVED);
    }

    /** Returns the function's settings with the given reserved concurrency. */
    PlacementCommands.FunctionSettings functionSettings(final int function, final long reserved) {
        return new PlacementCommands.FunctionSettings(
                "tenant-" + function % tenants,
                "function-" + function,
                SandboxKind.SYNTHETIC,
                "",
                TIMEOUT_NS,
                KEEP_ALIVE_NS,
                START_UP_NS,
                LEAST_MEMORY_MB << function % MEMORY_STEPS,
                reserved,
                MAX_QUEUED);
    }
}
