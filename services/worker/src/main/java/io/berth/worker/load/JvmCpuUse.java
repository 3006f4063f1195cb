package io.berth.worker.load;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Reads CPU usage from the JVM, on a host without /proc. */
final class JvmCpuUse implements CpuUse.Source {
    private long ownNs;

    @Override
    public CpuUse take(final long elapsedNs) {
        final int cpus = Runtime.getRuntime().availableProcessors();
        if (!(ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean os)) {
            return new CpuUse(cpus, Double.NaN, 0, 0);
        }
        final long beforeNs = ownNs;
        ownNs = os.getProcessCpuTime();
        // The load covers the time since the previous call, and is negative if unknown.
        final double load = os.getCpuLoad();
        return beforeNs <= 0
                ? new CpuUse(cpus, Double.NaN, 0, 0)
                : new CpuUse(
                        cpus,
                        load >= 0 ? load * cpus : Double.NaN,
                        0,
                        (double) Math.max(0, ownNs - beforeNs) / elapsedNs);
    }
}
