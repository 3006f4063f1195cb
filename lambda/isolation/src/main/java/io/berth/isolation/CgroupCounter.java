package io.berth.isolation;

import io.berth.kernel.CpuCounter;
import io.berth.kernel.KernelFiles;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Counts the CPU time of a cgroup, which includes that of processes that have exited. */
final class CgroupCounter implements CpuCounter {
    private final LongSupplier usageNs;
    private final Supplier<Path> threadIds;
    private final Path proc;
    private long takenNs;

    /**
     * @param usageNs returns 0 if the cgroup's usage file cannot be read.
     * @param threadIds returns the list of threads, whose path changes when a spare is moved.
     */
    CgroupCounter(final LongSupplier usageNs, final Supplier<Path> threadIds, final Path proc) {
        this.usageNs = usageNs;
        this.threadIds = threadIds;
        this.proc = proc;
    }

    @Override
    public long takeNs() {
        final long grownNs = Math.max(0, usageNs.getAsLong() - takenNs);
        takenNs += grownNs;
        return grownNs;
    }

    @Override
    public Collection<Path> threads() {
        return KernelFiles.words(threadIds.get()).stream().map(proc::resolve).toList();
    }
}
