package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A cgroup of version 2. */
final class CgroupV2 extends Cgroup {
    /** Where the worker moves: a cgroup that gives controllers to children may hold no process. */
    static final String LEAF = "berth-main";

    /** Against the default of 100 that the guests have together. */
    private static final int WEIGHT_OF_WORKER = 1_000;

    private static final int MAX_WEIGHT = 10_000;
    private static final long BYTES_PER_WEIGHT = 4 << 20;
    private static final int MOVES = 10;

    private final Path directory;
    private final boolean hasCpu;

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
    Limits.Factory createForGuests(final String name, final long maxTasks) throws IOException {
        // Only the host's root has no type. It may hold processes.
        if (Files.exists(directory.resolve("cgroup.type"))) {
            vacate();
        } else {
            enableControllers();
        }
        final CgroupV2 guests = child(name, maxTasks);
        guests.enableControllers();
        return guest -> guests.child(guest, MAX_TASKS);
    }

    private void vacate() throws IOException {
        final Path leaf = Files.createDirectories(directory.resolve(LEAF));
        for (int move = 1; ; move++) {
            try {
                for (final String pid : KernelFiles.words(directory.resolve(PROCESSES))) {
                    KernelFiles.write(leaf.resolve(PROCESSES), pid);
                }
                enableControllers();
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

    private void enableControllers() throws IOException {
        KernelFiles.write(
                directory.resolve("cgroup.subtree_control"),
                "+memory +pids" + (hasCpu ? " +cpu" : ""));
    }

    private CgroupV2 child(final String name, final long maxTasks) throws IOException {
        final CgroupV2 child = new CgroupV2(directory.resolve(name), hasCpu);
        child.create(child.directory, maxTasks);
        return child;
    }

    @Override
    public String joinScript() {
        return "echo 0 >" + Programs.quote(directory.resolve(PROCESSES)) + "\n";
    }

    @Override
    public void limitMemory(final long bytes) throws IOException {
        KernelFiles.write(directory.resolve("memory.max"), bytes);
        KernelFiles.writeIfThere(directory.resolve("memory.swap.max"), 0);
        KernelFiles.writeIfThere(directory.resolve("memory.oom.group"), 1);
        if (hasCpu) {
            KernelFiles.write(
                    directory.resolve("cpu.weight"),
                    Math.max(1, Math.min(MAX_WEIGHT, bytes / BYTES_PER_WEIGHT)));
        }
    }

    @Override
    public boolean ranOutOfMemory() {
        return KernelFiles.field(KernelFiles.words(directory.resolve("memory.events")), "oom_kill")
                > 0;
    }

    /** Kernels before 5.19 keep no peak. */
    @Override
    public long peakMemoryBytes() {
        final long peak = KernelFiles.number(directory.resolve("memory.peak"));
        return peak > 0 ? peak : KernelFiles.number(directory.resolve("memory.current"));
    }

    @Override
    public void setFrozen(final boolean frozen) throws IOException {
        KernelFiles.writeIfThere(directory.resolve("cgroup.freeze"), frozen ? 1 : 0);
    }
}
