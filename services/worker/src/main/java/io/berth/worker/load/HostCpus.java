package io.berth.worker.load;

import com.sun.management.OperatingSystemMXBean;
import io.berth.kernel.CgroupMounts;
import io.berth.kernel.KernelFiles;
import io.berth.kernel.LauncherCpu;
import io.berth.kernel.ProcFiles;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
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

    /** Reads CPU usage from the JVM, on a host without /proc. */
    private static final class JvmCpuUse implements CpuUse.Source {
        private long ownNs;

        @Override
        public CpuUse take(final long elapsedNs) {
            final int cpus = Runtime.getRuntime().availableProcessors();
            if (!(ManagementFactory.getOperatingSystemMXBean()
                    instanceof OperatingSystemMXBean os)) {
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

    /** Reads the use of CPUs from Linux's /proc. */
    private static final class ProcCpuUse implements CpuUse.Source {
        private static final int MAX_CPUS = 1 << 16;

        // The columns of a "cpu" line in /proc/stat. USER to STEAL add up to the total time.
        private static final int NUMBER = 0;
        private static final int USER = 1;
        private static final int NICE = 2;
        private static final int IDLE = 4;
        private static final int IOWAIT = 5;
        private static final int STEAL = 8;

        private final Path proc;
        private Map<Long, long[]> ticksByCpu = Map.of();
        private long ownNs;

        ProcCpuUse(final Path proc) {
            this.proc = proc;
        }

        @Override
        public CpuUse take(final long elapsedNs) {
            final BitSet mask = parseList(ProcFiles.affinity(proc));
            final Map<Long, long[]> before = ticksByCpu;
            ticksByCpu = readTicks();
            final ProcFiles.Stat self = ProcFiles.stat(proc.resolve("self"));
            final long ownGrownNs = ownNs == 0 ? 0 : Math.max(0, self.ownNs() - ownNs);
            ownNs = self.ownNs();

            int cpus = 0;
            boolean isComplete = true;
            final long[] grown = new long[STEAL + 1];
            for (final long[] ticks : ticksByCpu.values()) {
                if (mask.get((int) ticks[NUMBER])) {
                    cpus++;
                    isComplete &= before.containsKey(ticks[NUMBER]);
                    final long[] earlier = before.getOrDefault(ticks[NUMBER], ticks);
                    for (int column = USER; column <= STEAL; column++) {
                        grown[column] += ticks[column] - earlier[column];
                    }
                }
            }
            long allTicks = 0;
            for (final long ticks : grown) {
                allTicks += ticks;
            }
            final double coresPerTick = (double) ProcFiles.TICK_NS / elapsedNs;
            // Some container runtimes show counters that never move.
            final boolean isKnown = isComplete && allTicks * coresPerTick > cpus / 2.0;
            return new CpuUse(
                    cpus > 0 ? cpus : Runtime.getRuntime().availableProcessors(),
                    // A tickless kernel measures idle time, and only samples the other columns.
                    isKnown ? cpus - (grown[IDLE] + grown[IOWAIT]) * coresPerTick : Double.NaN,
                    self.nice() > 0 ? 0 : grown[NICE] * coresPerTick,
                    (double) ownGrownNs / elapsedNs);
        }

        /** Returns the tick counters of each online CPU, by CPU number. */
        private Map<Long, long[]> readTicks() {
            final Map<Long, long[]> found = new HashMap<>();
            final String text = KernelFiles.read(proc.resolve("stat")) + "\n";
            int at = text.indexOf('\n') + 1;
            while (text.startsWith("cpu", at)) {
                final int end = text.indexOf('\n', at);
                final long[] ticks = ProcFiles.numbers(text.substring(at + 3, end), STEAL + 1);
                if (ticks[NUMBER] >= 0 && ticks[NUMBER] < MAX_CPUS) {
                    found.put(ticks[NUMBER], ticks);
                }
                at = end + 1;
            }
            return found;
        }

        /**
         * Parses a list such as {@code 0-3,8}. The result is empty if the text is not such a list.
         */
        private static BitSet parseList(final String list) {
            final BitSet cpus = new BitSet();
            try {
                for (final String range : list.split(",")) {
                    final int dash = range.indexOf('-');
                    final int last = Integer.parseInt(range.substring(dash + 1));
                    final int first = dash < 0 ? last : Integer.parseInt(range.substring(0, dash));
                    cpus.set(first, Math.min(last, MAX_CPUS) + 1);
                }
            } catch (final NumberFormatException | IndexOutOfBoundsException odd) {
                cpus.clear();
            }
            return cpus;
        }
    }

    /** Reads the CPU quota of this process's cgroup, of version 1 or 2. */
    private static final class CpuQuota {
        private final CgroupMounts host;
        private String membership = "";
        private CgroupMounts.Place place;

        /**
         * @param proc the mount point of the proc file system.
         */
        CpuQuota(final Path proc) {
            host = new CgroupMounts(proc);
        }

        /** Returns the smallest quota of the cgroup and its ancestors in cores, or infinity. */
        double cores() {
            final String now = KernelFiles.read(host.proc().resolve("self/cgroup"));
            if (!now.equals(membership)) {
                membership = now;
                place = find();
            }
            double least = Double.POSITIVE_INFINITY;
            for (Path cgroup = place == null ? null : place.directory();
                    cgroup != null && cgroup.startsWith(place.mountPoint());
                    cgroup = cgroup.getParent()) {
                final long[] quota = ProcFiles.numbers(quotaAndPeriod(cgroup), 2);
                if (quota[0] > 0 && quota[1] > 0) {
                    least = Math.min(least, (double) quota[0] / quota[1]);
                }
            }
            return least;
        }

        private CgroupMounts.Place find() {
            try {
                return host.placeOf("cpu")
                        .or(() -> host.placeOf(CgroupMounts.UNIFIED))
                        .orElse(null);
            } catch (final RuntimeException oddFile) {
                return null;
            }
        }

        private String quotaAndPeriod(final Path cgroup) {
            return place.isUnified()
                    ? KernelFiles.read(cgroup.resolve("cpu.max"))
                    : KernelFiles.read(cgroup.resolve("cpu.cfs_quota_us"))
                            + " "
                            + KernelFiles.read(cgroup.resolve("cpu.cfs_period_us"));
        }
    }

    /**
     * How the CPUs that a worker may run on were used in one interval. All amounts are in cores.
     *
     * @param cpus the size of the affinity mask.
     * @param busy used by anything, including the hypervisor; NaN if the host does not report it.
     * @param niced the part of {@code busy} that ran at a lower priority than the worker.
     * @param own used by the worker's JVM.
     */
    private record CpuUse(int cpus, double busy, double niced, double own) {
        /** Reads a host's counters. */
        interface Source {
            /** Returns the CPU use since the previous call, {@code elapsedNs} ago. */
            CpuUse take(long elapsedNs);
        }
    }
}
