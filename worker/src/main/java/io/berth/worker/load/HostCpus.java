package io.berth.worker.load;

import io.berth.isolation.CpuQuota;
import io.berth.isolation.LauncherCpu;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Works out how many cores a worker has, and how much of them other programs leave. */
final class HostCpus {
    static final long QUOTA_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** A program at nice 5 keeps a quarter of a core that it shares with one at nice 0. */
    private static final double WEIGHT_OF_NICED = 0.25;

    /** A larger difference between two rounds, in cores, is a change rather than rounding. */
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

    /** The mean of the last two values, since the kernel counts in ticks of 10 ms. */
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
     * @param proc where the proc file system is, if the host has one.
     * @param givenMillicores 0: none.
     */
    HostCpus(final Path proc, final int givenMillicores, final long nowNs) {
        this.givenMillicores = givenMillicores;
        source = Files.exists(proc.resolve("stat")) ? new ProcCpuUse(proc) : new JvmCpuUse();
        source.take(1);
        quota = new CpuQuota(proc);
        readNs = nowNs;
        quotaReadNs = nowNs - QUOTA_INTERVAL_NS;
    }

    /** The state since the previous reading. */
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
        // With fewer cores than CPUs, other programs first take what the worker may not use anyway.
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
