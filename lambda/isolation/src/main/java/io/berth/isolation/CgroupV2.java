package io.berth.isolation;

import io.berth.kernel.CpuCounter;
import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A v2 cgroup. Moving a process between cgroups can take milliseconds, so a prepared guest waits in
 * new groups that are later assigned to its function, unless that function already has a guest.
 */
final class CgroupV2 extends Cgroup implements FairGroups.Kernel {
    /** The child to which the worker moves, since a v2 parent cgroup may hold no process. */
    static final String LEAF = "berth-main";

    /** The worker's CPU weight. All guests together have the default weight of 100. */
    private static final int WEIGHT_OF_WORKER = 1_000;

    private static final int MAX_WEIGHT = 10_000;
    private static final long BYTES_PER_WEIGHT = 4 << 20;
    private static final int MOVES = 10;

    private final boolean hasCpu;
    private volatile Path directory;

    /** The CPU time of a spare in the cgroup that it has left. */
    private volatile long formerNs;

    /** The memory of a spare that stays charged to the cgroup that it has left. */
    private volatile long formerBytes;

    CgroupV2(final Path directory, final boolean hasCpu) {
        this.directory = directory;
        this.hasCpu = hasCpu;
    }

    @Override
    List<Path> directories() {
        return List.of(directory);
    }

    @Override
    int version() {
        return 2;
    }

    @Override
    boolean sharesProcessor() {
        return hasCpu;
    }

    @Override
    GuestLimits.Factory createForGuests(final String name, final long maxTasks) throws IOException {
        // Only the host's root cgroup lacks this file, and only it may keep its processes.
        if (Files.exists(directory.resolve("cgroup.type"))) {
            vacate();
        } else {
            prepare(directory);
        }
        final CgroupV2 guests = new CgroupV2(directory.resolve(name), hasCpu);
        guests.create(guests.directory, maxTasks);
        prepare(guests.directory);
        final FairGroups fair = new FairGroups(guests.directory, this);
        return guest -> guest(fair, fair.reserve(), guest);
    }

    private CgroupV2 guest(final FairGroups fair, final FairGroups.Seat taken, final String name)
            throws IOException {
        final CgroupV2 guest = new CgroupV2(taken.directory().resolve(name), hasCpu);
        guest.groups = fair;
        guest.seat = taken;
        guest.create(guest.directory, MAX_TASKS);
        return guest;
    }

    @Override
    public String assign(final GuestSpec spec, final long pid) throws IOException {
        if (!groups.claim(seat, spec)) {
            final CgroupV2 moved =
                    guest(groups, groups.take(spec), directory.getFileName().toString());
            try {
                KernelFiles.write(moved.directory.resolve(PROCESSES), pid);
            } catch (final IOException refused) {
                moved.abandon();
                throw refused;
            }
            abandon();
            directory = moved.directory;
            seat = moved.seat;
        }
        return "";
    }

    @Override
    public String reserve(final GuestSpec blank) throws IOException {
        weigh(seat.directory(), blank.memoryBytes());
        return "";
    }

    /** A process's memory does not move with it, so the new cgroup's limit is that much lower. */
    @Override
    public void adopt(final GuestSpec function) throws IOException {
        if (groups.claim(seat, function)) {
            return;
        }
        final Path left = directory;
        final CgroupV2 moved = guest(groups, groups.take(function), left.getFileName().toString());
        former = new CgroupV2(left, hasCpu);
        former.groups = groups;
        former.seat = seat;
        seat = moved.seat;
        directory = moved.directory;
        formerBytes = unreclaimableBytes(left);
        limitMemory(function.memoryBytes());
        takeProcesses(directory);
        formerNs = usageNs(left);
    }

    @Override
    public void settle(final GuestSpec function) throws IOException {
        removeFormer();
    }

    private static long unreclaimableBytes(final Path group) {
        final List<String> stat = KernelFiles.words(group.resolve("memory.stat"));
        return Math.max(
                0,
                KernelFiles.number(group.resolve("memory.current"))
                        - KernelFiles.field(stat, "active_file")
                        - KernelFiles.field(stat, "inactive_file")
                        - KernelFiles.field(stat, "slab_reclaimable"));
    }

    private void vacate() throws IOException {
        final Path leaf = Files.createDirectories(directory.resolve(LEAF));
        for (int move = 1; ; move++) {
            try {
                for (final String pid : KernelFiles.words(directory.resolve(PROCESSES))) {
                    KernelFiles.write(leaf.resolve(PROCESSES), pid);
                }
                prepare(directory);
                break;
            } catch (final IOException processCameOrWent) {
                if (move == MOVES) {
                    throw processCameOrWent;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(move));
            }
        }
        if (hasCpu) {
            KernelFiles.write(leaf.resolve("cpu.weight"), WEIGHT_OF_WORKER);
        }
    }

    @Override
    public void prepare(final Path group) throws IOException {
        KernelFiles.write(
                group.resolve("cgroup.subtree_control"), "+memory +pids" + (hasCpu ? " +cpu" : ""));
    }

    @Override
    public void weigh(final Path group, final long memoryBytes) throws IOException {
        if (hasCpu) {
            KernelFiles.write(
                    group.resolve("cpu.weight"),
                    Math.max(1, Math.min(MAX_WEIGHT, memoryBytes / BYTES_PER_WEIGHT)));
        }
    }

    /** The kernel counts CPU time even without the cpu controller. */
    @Override
    public Optional<CpuCounter> cpuCounter(final Path proc) {
        return Optional.of(
                new CgroupCounter(
                        () -> formerNs + usageNs(directory),
                        () -> directory.resolve("cgroup.threads"),
                        proc));
    }

    private static long usageNs(final Path group) {
        return KernelFiles.field(KernelFiles.words(group.resolve("cpu.stat")), "usage_usec")
                * 1_000;
    }

    @Override
    public String joinScript() {
        return "echo 0 >" + Programs.quote(directory.resolve(PROCESSES)) + "\n";
    }

    @Override
    public void limitMemory(final long bytes) throws IOException {
        KernelFiles.write(
                directory.resolve("memory.max"), Math.max(0, bytes + overheadBytes - formerBytes));
        KernelFiles.writeIfThere(directory.resolve("memory.swap.max"), 0);
        // memory.oom.group stays off, so that a handler survives a child that the kernel kills.

        weigh(directory, bytes);
    }

    @Override
    public boolean ranOutOfMemory() {
        return KernelFiles.field(KernelFiles.words(directory.resolve("memory.events")), "oom_kill")
                > 0;
    }

    /** Falls back to the current usage on kernels before 5.19, which record no peak. */
    @Override
    public long peakMemoryBytes() {
        final long peak = KernelFiles.number(directory.resolve("memory.peak"));
        return formerBytes
                + (peak > 0 ? peak : KernelFiles.number(directory.resolve("memory.current")));
    }

    @Override
    public void setFrozen(final boolean frozen) throws IOException {
        KernelFiles.writeIfThere(directory.resolve("cgroup.freeze"), frozen ? 1 : 0);
    }
}
