package io.berth.kernel;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds up the CPU time of a sandbox, and the time that it waited for a CPU. For one thread at a
 * time.
 *
 * <p>Linux reports the wait only for each living thread. CPU time that no such thread explains,
 * such as that of short-lived children, is assumed to have waited in the same proportion as the
 * threads that were seen. A cgroup's pressure file is no substitute: it is an average over CPUs, so
 * it understates the wait of a thread that moves between them.
 */
public final class CpuAccount {
    /** If busy threads account for this fraction of the CPU time, other threads are not read. */
    private static final double EXPLAINED = 0.9;

    /** A thread that used this fraction of the CPU time counts as busy in the next reading. */
    private static final double BUSY = 0.02;

    /** The weight of earlier readings in the moving ratio of wait time to CPU time. */
    private static final double MEMORY = 0.75;

    private final CpuCounter counter;
    private final Map<Path, CpuTime> lastOfThread = new HashMap<>();
    private List<Path> busy = List.of();
    private double seenCpuNs;
    private double seenWaitNs;
    private long readNs;
    private CpuTime total = CpuTime.ZERO;

    public CpuAccount(final CpuCounter counter, final long nowNs) {
        this.counter = counter;
        readNs = nowNs;
    }

    /** Returns the total so far, which never decreases. */
    public CpuTime read(final long nowNs) {
        final long cpuNs = counter.takeNs();
        if (cpuNs > 0) {
            total = total.plus(new CpuTime(cpuNs, waitNs(cpuNs, nowNs - readNs)));
        }
        readNs = nowNs;
        return total;
    }

    private long waitNs(final long cpuNs, final long elapsedNs) {
        final List<Path> wereBusy = busy;
        busy = new ArrayList<>();
        seenCpuNs *= MEMORY;
        seenWaitNs *= MEMORY;
        final CpuTime ofBusy = growth(wereBusy, cpuNs);
        if (ofBusy.cpuNs() >= cpuNs * EXPLAINED) {
            return ofBusy.waitNs();
        }
        final Set<Path> others = new HashSet<>(counter.threads());
        lastOfThread.keySet().retainAll(others);
        wereBusy.forEach(others::remove);
        final CpuTime ofOthers = growth(others, cpuNs);
        final long restNs = cpuNs - ofBusy.cpuNs();
        if (ofOthers.cpuNs() >= restNs) {
            // The other threads were not read every time, so count only their recent share.
            return ofBusy.waitNs()
                    + (long) ((double) ofOthers.waitNs() * restNs / ofOthers.cpuNs());
        }
        final long knownNs = ofBusy.waitNs() + ofOthers.waitNs();
        final double unseenNs = (restNs - ofOthers.cpuNs()) * seenWaitNs / Math.max(1, seenCpuNs);
        return knownNs + Math.max(0, Math.min((long) unseenNs, elapsedNs - cpuNs - knownNs));
    }

    private CpuTime growth(final Collection<Path> threads, final long cpuNs) {
        CpuTime sum = CpuTime.ZERO;
        for (final Path thread : threads) {
            final CpuTime now = ProcFiles.schedstat(thread);
            final CpuTime grown = now.minus(lastOfThread.getOrDefault(thread, CpuTime.ZERO));
            lastOfThread.put(thread, now);
            // The times decrease if the thread has exited or its ID was reused.
            if (grown.cpuNs() >= 0 && grown.waitNs() >= 0) {
                sum = sum.plus(grown);
                if (grown.cpuNs() > cpuNs * BUSY) {
                    busy.add(thread);
                }
            }
        }
        seenCpuNs += sum.cpuNs();
        seenWaitNs += sum.waitNs();
        return sum;
    }
}
