package io.berth.isolation;

import io.berth.kernel.CpuCounter;
import io.berth.kernel.KernelFiles;
import io.berth.kernel.ProcFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Limits on a host without cgroups: a lower priority, and memory usage polled from /proc. */
final class WatchedLimits implements GuestLimits {
    private static final long INTERVAL_MS = 200;
    private static final int INTERVALS_WHILE_IDLE = 10;

    private long overheadBytes;
    private volatile long limit;
    private volatile long peak;
    private volatile boolean idle;

    @Override
    public String joinScript() {
        return "renice -n 5 -p $$ >/dev/null 2>&1 || :\n";
    }

    @Override
    public boolean countsTasks() {
        return false;
    }

    @Override
    public String assign(final GuestSpec spec, final long pid) {
        return "";
    }

    /** A spare runs no function, so it is polled as rarely as a frozen guest. */
    @Override
    public String reserve(final GuestSpec blank) {
        idle = true;
        return "";
    }

    @Override
    public void adopt(final GuestSpec function) {
        idle = false;
    }

    @Override
    public Optional<CpuCounter> cpuCounter(final Path proc) {
        return Optional.empty();
    }

    @Override
    public void limitMemory(final long bytes) {
        limit = bytes + overheadBytes;
    }

    @Override
    public void allowOverhead(final long bytes) {
        overheadBytes = bytes;
    }

    @Override
    public void watch(final Process process) {
        for (long turn = 0;
                !ranOutOfMemory() && !Programs.awaitExit(process, INTERVAL_MS);
                turn++) {
            if (!idle || turn % INTERVALS_WHILE_IDLE == 0) {
                final Set<Path> family = ProcessTree.walk(ProcFiles.PROC, process.pid()).keySet();
                final long resident = family.stream().mapToLong(WatchedLimits::resident).sum();
                peak =
                        Math.max(
                                peak,
                                resident <= limit
                                        ? resident
                                        : family.stream()
                                                .mapToLong(WatchedLimits::proportional)
                                                .sum());
            }
        }
    }

    private static long resident(final Path process) {
        return bytes(process.resolve("status"), "Rss");
    }

    /** Returns the PSS, which is slower to read than the RSS but counts shared pages only once. */
    private static long proportional(final Path process) {
        final long bytes = bytes(process.resolve("smaps_rollup"), "Pss_");
        return bytes > 0 ? bytes : resident(process);
    }

    private static long bytes(final Path file, final String measure) {
        final List<String> words = KernelFiles.words(file);
        return (KernelFiles.field(words, measure + "Anon:")
                        + KernelFiles.field(words, measure + "Shmem:"))
                << 10;
    }

    @Override
    public boolean ranOutOfMemory() {
        return peak > limit;
    }

    @Override
    public long peakMemoryBytes() {
        return peak;
    }

    @Override
    public void setFrozen(final boolean frozen) {
        idle = frozen;
    }

    @Override
    public void remove() {
        // There is nothing to remove.
    }
}
