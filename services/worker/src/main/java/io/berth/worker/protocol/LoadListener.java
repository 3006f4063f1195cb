package io.berth.worker.protocol;

/** Receives a worker's CPU measurements on the protocol's thread. CPU amounts are in millicores. */
public interface LoadListener {
    /**
     * Reports the CPU time that a sandbox has used since its previous sample. A sandbox that has
     * used none may be left out.
     *
     * @param cpuNs time that its threads have spent on a CPU.
     * @param waitNs time that its threads have spent waiting for a CPU; 0 if it is not known.
     * @param isStart whether the time was spent on the start of the sandbox, not on its calls.
     */
    void onSandboxCpu(long sandboxId, long cpuNs, long waitNs, boolean isStart);

    /**
     * Ends a sampling round, and reports the host's CPU state during that round.
     *
     * @param cores the CPU that the worker may use, according to its affinity and cgroup quota.
     * @param available the part of {@code cores} that other programs did not use.
     * @param idle the part of {@code available} that the worker did not use either.
     * @param speed the speed of one core, from 1 to 65,535, on a linear scale that all workers
     *     share; 0 if unknown.
     */
    void onHostCpu(long nowNs, int cores, int available, int idle, int speed);

    /** Reports whether a fault of the host, such as a full disk, would fail any start. */
    void onHostFault(boolean isFaulty);

    /**
     * Reports the most memory that a sandbox has used so far. It follows a report of its CPU time.
     */
    default void onSandboxMemory(final long sandboxId, final long peakBytes) {}
}
