package io.berth.isolation;

import io.berth.kernel.CpuCounter;
import io.berth.kernel.KernelFiles;
import io.berth.kernel.ProcFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Counts the CPU time of a process and its descendants without a cgroup. A child that has exited
 * counts as soon as its parent has waited for it.
 */
final class ProcessTree implements CpuCounter {
    private final Path proc;
    private final long pid;
    private final boolean hasProc;
    private List<Path> threads = List.of();
    private long takenNs;
    private boolean hasShrunk;

    ProcessTree(final Path proc, final long pid) {
        this.proc = proc;
        this.pid = pid;
        hasProc = Files.isDirectory(proc);
    }

    /** Maps each process's /proc directory to its threads' directories, parents first. */
    static Map<Path, List<Path>> walk(final Path proc, final long pid) {
        final Map<Path, List<Path>> tree = new LinkedHashMap<>();
        final List<Path> found = new ArrayList<>(List.of(proc.resolve(Long.toString(pid))));
        for (int i = 0; i < found.size(); i++) {
            final List<Path> threads = KernelFiles.list(found.get(i).resolve("task"));
            if (tree.put(found.get(i), threads) == null) {
                for (final Path thread : threads) {
                    KernelFiles.words(thread.resolve("children"))
                            .forEach(child -> found.add(proc.resolve(child)));
                }
            }
        }
        return tree;
    }

    /**
     * Ignores one drop of the sum, which occurs if a child is reaped during a reading. A lasting
     * drop means that a process has left the tree, and becomes the new baseline.
     */
    @Override
    public long takeNs() {
        final long sumNs = hasProc ? sumFromProc() : sumFromJdk();
        final long grownNs = sumNs - takenNs;
        if (grownNs >= 0 || hasShrunk) {
            takenNs = sumNs;
        }
        hasShrunk = sumNs < takenNs;
        return Math.max(0, grownNs);
    }

    private long sumFromProc() {
        threads = new ArrayList<>();
        long sumNs = 0;
        for (final Map.Entry<Path, List<Path>> process : walk(proc, pid).entrySet()) {
            // Take the larger: stat is rounded down to ticks, and schedstat omits exited threads.
            final ProcFiles.Stat stat = ProcFiles.stat(process.getKey());
            long livingNs = 0;
            for (final Path thread : process.getValue()) {
                livingNs += ProcFiles.schedstat(thread).cpuNs();
                threads.add(thread);
            }
            sumNs += Math.max(livingNs, stat.ownNs()) + stat.reapedNs();
        }
        return sumNs;
    }

    private long sumFromJdk() {
        return ProcessHandle.of(pid).stream()
                .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    @Override
    public Collection<Path> threads() {
        return threads;
    }
}
