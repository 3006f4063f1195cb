package io.berth.placement.view;

import io.berth.schemas.protocol.WorkerState;

/** Visits the workers, including dead ones whose slots are still counted. */
@FunctionalInterface
public interface WorkerVisitor {
    void onWorker(
            long workerId,
            long incarnation,
            String name,
            int zone,
            WorkerState state,
            int memoryMb,
            int usedMb,
            int maxSandboxes,
            int sandboxes);
}
