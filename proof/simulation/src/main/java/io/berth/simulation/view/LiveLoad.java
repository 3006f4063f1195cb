package io.berth.simulation.view;

import io.berth.placement.PlacementStateMachine;
import io.berth.placement.view.LoadVisitor;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state machine's view of CPU load.
 *
 * @param workers the load of each worker, by worker ID.
 * @param waits by function ID, the functions that waited for CPU since their queue was last empty.
 */
public record LiveLoad(Map<Long, Cpu> workers, Map<Long, Wait> waits) {
    public static final LiveLoad NONE = new LiveLoad(Map.of(), Map.of());

    /** A worker's last load report and the three parts of its CPU demand, in millicores. */
    public record Cpu(int available, boolean isFaulty, long calls, long bookings, long starts) {}

    /** When a function began to wait for CPU, and whether its queue is currently held. */
    public record Wait(long sinceNs, boolean isHeld) {}

    static LiveLoad of(final PlacementStateMachine machine) {
        final LiveLoad load = new LiveLoad(new TreeMap<>(), new TreeMap<>());
        machine.forEachLoad(
                new LoadVisitor() {
                    @Override
                    public void onWorker(
                            final long workerId,
                            final int available,
                            final boolean isFaulty,
                            final long calls,
                            final long bookings,
                            final long starts) {
                        load.workers.put(
                                workerId, new Cpu(available, isFaulty, calls, bookings, starts));
                    }

                    @Override
                    public void onCpuWait(
                            final long functionId, final long sinceNs, final boolean isHeld) {
                        load.waits.put(functionId, new Wait(sinceNs, isHeld));
                    }
                });
        return load;
    }

    /** Returns whether the function's queue currently waits for CPU. */
    public boolean isHeld(final long functionId) {
        final Wait wait = waits.get(functionId);
        return wait != null && wait.isHeld;
    }
}
