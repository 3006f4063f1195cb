package io.berth.kernel;

/**
 * The CPU time of a set of threads. Both figures are sums over the threads, so they can grow faster
 * than the clock.
 *
 * @param cpuNs time spent on a CPU.
 * @param waitNs time spent waiting for a CPU; 0 if the host does not report it.
 */
public record CpuTime(long cpuNs, long waitNs) {
    public static final CpuTime ZERO = new CpuTime(0, 0);

    public CpuTime plus(final CpuTime other) {
        return new CpuTime(cpuNs + other.cpuNs, waitNs + other.waitNs);
    }

    public CpuTime minus(final CpuTime other) {
        return new CpuTime(cpuNs - other.cpuNs, waitNs - other.waitNs);
    }
}
