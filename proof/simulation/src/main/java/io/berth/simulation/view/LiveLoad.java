package io.berth.simulation.view;

import io.berth.placement.PlacementStateMachine;
import io.berth.placement.view.LoadVisitor;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the state machine holds about CPUs.
 *
 * @param workers by worker id.
 * @param waits by function id, of the functions that have waited for CPU since their queue was last
 *     empty.
 */
public record LiveLoad(Map<Long, Cpu> workers, Map<Long, Wait> waits) {
    public static final LiveLoad NONE = new LiveLoad(Map.of(), Map.of());

    /** The last report of a worker, and the three parts of the demand on it, in millicores. */
    public record Cpu(int available, boolean isFaulty, long calls, long bookings, long starts) {}

    /**
     * Since when a function has waited, and whether it was left waiting when it was last served.
     */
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

    /** Whether the queue of the function waits for CPU now. */
    public boolean isHeld(final long functionId) {
        final Wait wait = waits.get(functionId);
        return wait != null && wait.isHeld;
    }
}
