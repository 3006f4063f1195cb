package io.berth.worker.protocol;

/**
 * Receives measurements of a worker's CPUs, on the thread of the protocol. Amounts of CPU are in
 * millicores: 1,000 is one core.
 */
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
     * Ends a round of samples with the state of the host during that round.
     *
     * @param cores CPUs that the worker may use, by its affinity and its cgroup's quota.
     * @param available the part of these that other programs have left.
     * @param idle the part of the available CPUs that nothing has used.
     * @param speed how fast one core is, from 1 to 65,535, on a linear scale that all workers
     *     share; 0 if it is not known.
     */
    void onHostCpu(long nowNs, int cores, int available, int idle, int speed);

    /** Reports whether a fault of the host, such as a full disk, would fail any start. */
    void onHostFault(boolean isFaulty);
}
