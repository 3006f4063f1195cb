package io.berth.placement.view;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.Qualifier;
import java.util.List;
import java.util.Map;

/**
 * A view of one tenant for the web console. Other tenants appear only in workers' total load.
 *
 * @param limit the concurrency limit, or -1 if the cluster does not know the tenant yet.
 * @param boundsNs upper bounds of all {@link Counts#runBuckets} except the last.
 * @param functions up to 256 functions, those in use first, and then some that fail to start.
 * @param workers up to 256 workers that have the isolation which the tenant requires, those with
 *     the tenant's sandboxes first.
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
     * @param reserved the reserved concurrency, or -1 for none.
     * @param failedStarts consecutive failed starts.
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

    /** Totals counted while this node was leader. {@code waitNs} sums the waits for placement. */
    public record Counts(
            long runs, long runNs, long[] runBuckets, long waitNs, long cold, long refused) {}

    /**
     * A worker and the tenant's sandboxes on it.
     *
     * @param usedMb memory used by the tenant.
     * @param sandboxes sandbox counts by state.
     * @param functions sandbox counts by name, for up to 16 functions and versions.
     * @param cpu the load of all tenants together.
     * @param labels the labels, separated by commas. Deployments choose a runtime by them.
     * @param booked those of the busy sandboxes that hold only bookings, under which nothing runs.
     */
    public record Worker(
            String name,
            WorkerState state,
            int zone,
            int memoryMb,
            int usedMb,
            Map<SandboxState, Integer> sandboxes,
            Map<String, Integer> functions,
            CpuFigures cpu,
            String labels,
            int booked) {}
}
