package io.berth.worker.load;

import io.berth.kernel.LauncherCpu;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Computes how many cores a worker has, and how much of them other programs leave free. */
final class HostCpus {
    static final long QUOTA_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** A program at nice 5 gets a quarter of a core that it shares with a program at nice 0. */
    private static final double WEIGHT_OF_NICED = 0.25;

    /** A difference between two rounds above this many cores is a real change, not rounding. */
    private static final double NOISE = 0.2;

    private final CpuUse.Source source;
    private final CpuQuota quota;
    private final int givenMillicores;
    private final Smoothed others = new Smoothed();
    private final Smoothed ours = new Smoothed();
    private LauncherCpu processes = LauncherCpu.ZERO;
    private double quotaCores;
    private long quotaReadNs;
    private long readNs;

    /** Averages the last two values if they are close, since the kernel counts in 10 ms ticks. */
    private static final class Smoothed {
        private double last = Double.NaN;

        double add(final double value) {
            final double mean = Math.abs(value - last) < NOISE ? (value + last) / 2 : value;
            last = value;
            return Math.max(0, mean);
        }
    }

    /**
     * Takes the first reading.
     *
     * @param proc the mount point of the proc file system, which need not exist.
     * @param givenMillicores the configured CPU capacity, or 0 to detect it.
     */
    HostCpus(final Path proc, final int givenMillicores, final long nowNs) {
        this.givenMillicores = givenMillicores;
        source = Files.exists(proc.resolve("stat")) ? new ProcCpuUse(proc) : new JvmCpuUse();
        source.take(1);
        quota = new CpuQuota(proc);
        readNs = nowNs;
        quotaReadNs = nowNs - QUOTA_INTERVAL_NS;
    }

    /** Returns the host's load since the previous reading. */
    HostLoad read(final long nowNs, final LauncherCpu processesNow, final int speed) {
        final long elapsedNs = Math.max(1, nowNs - readNs);
        readNs = nowNs;
        final CpuUse use = source.take(elapsedNs);
        final double used =
                use.own() + (double) (processesNow.totalNs() - processes.totalNs()) / elapsedNs;
        final double usedNiced =
                (double) (processesNow.nicedNs() - processes.nicedNs()) / elapsedNs;
        processes = processesNow;

        final double foreign = Double.isNaN(use.busy()) ? 0 : use.busy() - used;
        final double yielding = Math.max(0, Math.min(foreign, use.niced() - usedNiced));
        final double taken = others.add(foreign - yielding * (1 - WEIGHT_OF_NICED));
        final double cores = cores(nowNs, use.cpus());
        // If the worker is limited to part of the CPUs, other programs fill the rest first.
        final double available = Math.min(cores, Math.max(cores, use.cpus()) - taken);
        return new HostLoad(
                Math.max(1, millicores(cores)),
                millicores(available),
                millicores(available - ours.add(used)),
                speed);
    }

    private double cores(final long nowNs, final int cpus) {
        if (givenMillicores > 0) {
            return givenMillicores / 1_000.0;
        }
        if (nowNs - quotaReadNs >= QUOTA_INTERVAL_NS) {
            quotaCores = quota.cores();
            quotaReadNs = nowNs;
        }
        return Math.min(cpus, quotaCores);
    }

    private static int millicores(final double cores) {
        return (int) Math.round(Math.max(0, cores) * 1_000);
    }
}
