package io.berth.placement.view;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.Qualifier;
import java.util.List;
import java.util.Map;

/**
 * One tenant at one moment, for the page of a front end. Of other tenants it has only their part in
 * the total load of each worker.
 *
 * @param limit of its concurrency; -1: the cell does not know the tenant yet.
 * @param boundsNs of all buckets of {@link Counts#runBuckets} but the last.
 * @param functions at most 256 of {@code functionCount}; those in use come first.
 * @param workers at most 256 of {@code workerCount}; those with its sandboxes come first.
 */
public record TenantOverview(
        String name,
        int inFlight,
        int limit,
        long reserved,
        int queued,
        long[] boundsNs,
        int functionCount,
        List<Function> functions,
        int workerCount,
        List<Worker> workers) {

    /**
     * A function, summed over its versions.
     *
     * @param reserved its own limit, -1: it has none.
     * @param failedStarts in a row.
     */
    public record Function(
            String name,
            SandboxKind kind,
            int memoryMb,
            long timeoutNs,
            long reserved,
            int provisioned,
            int perSandbox,
            int maxQueued,
            int inFlight,
            int queued,
            int queuedForCpu,
            int queuedForStartSlot,
            int sandboxes,
            int failedStarts,
            List<Integer> versions,
            List<Qualifier> aliases,
            Counts counts) {}

    /**
     * What this node has counted while it led.
     *
     * @param waitNs of all calls together, from their arrival to their placement.
     */
    public record Counts(
            long runs, long runNs, long[] runBuckets, long waitNs, long cold, long refused) {}

    /**
     * A worker and what the tenant has there.
     *
     * @param usedMb by the tenant.
     * @param sandboxes how many there are, by state.
     * @param functions sandboxes by name, of at most 16 functions and versions.
     * @param cpu the load of all tenants together.
     */
    public record Worker(
            String name,
            WorkerState state,
            int zone,
            int memoryMb,
            int usedMb,
            Map<SandboxState, Integer> sandboxes,
            Map<String, Integer> functions,
            CpuFigures cpu) {}
}
