package io.berth.worker.load;

import io.berth.kernel.CgroupMounts;
import io.berth.kernel.KernelFiles;
import io.berth.kernel.ProcFiles;
import java.nio.file.Path;

/** Reads the CPU quota of this process's cgroup, of version 1 or 2. */
final class CpuQuota {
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
            return host.placeOf("cpu").or(() -> host.placeOf(CgroupMounts.UNIFIED)).orElse(null);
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
