package io.berth.worker.load;

/**
 * How the CPUs that a worker may run on were used in one interval. All amounts are in cores.
 *
 * @param cpus the size of the affinity mask.
 * @param busy used by anything, including the hypervisor; NaN if the host does not report it.
 * @param niced the part of {@code busy} that ran at a lower priority than the worker.
 * @param own used by the worker's JVM.
 */
record CpuUse(int cpus, double busy, double niced, double own) {
    /** Reads a host's counters. */
    interface Source {
        /** Returns the CPU use since the previous call, {@code elapsedNs} ago. */
        CpuUse take(long elapsedNs);
    }
}
