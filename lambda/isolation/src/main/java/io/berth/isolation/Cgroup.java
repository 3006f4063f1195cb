package io.berth.isolation;

import io.berth.kernel.KernelFiles;
import io.berth.kernel.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A v1 or v2 cgroup that holds the worker, all its guests, or a single guest. */
abstract class Cgroup implements GuestLimits {
    static final String PROCESSES = "cgroup.procs";

    /** Gives processes that keep forking about five seconds to be caught. */
    private static final int MOVE_ROUNDS = 100;

    /** The tenant and function cgroups, or null unless this is a guest's cgroup nested in them. */
    FairGroups groups;

    /** The guest's place in {@link #groups}, or null until one is assigned. */
    FairGroups.Seat seat;

    /** The cgroup that a spare is leaving, which is null except during the move. */
    Cgroup former;

    /** The memory that the guest may use beyond its function's. */
    long overheadBytes;

    @Override
    public void allowOverhead(final long bytes) {
        overheadBytes = bytes;
    }

    /** Returns this cgroup's directory in each hierarchy. */
    abstract List<Path> directories();

    abstract int version();

    abstract boolean sharesProcessor();

    /** Creates the child cgroup for all guests, with a lower CPU weight than the worker. */
    abstract GuestLimits.Factory createForGuests(String name, long maxTasks) throws IOException;

    /**
     * Creates the cgroup's directories, and removes them again on failure.
     *
     * @param ofTasks the directory of the pids controller, or null if it is created later.
     */
    final void create(final Path ofTasks, final long maxTasks) throws IOException {
        try {
            for (final Path directory : directories()) {
                Files.createDirectories(directory);
            }
            if (ofTasks != null) {
                KernelFiles.write(ofTasks.resolve("pids.max"), maxTasks);
            }
        } catch (final IOException refused) {
            abandon();
            throw refused;
        }
    }

    /** Removes this cgroup, which must contain no process. */
    final void abandon() {
        directories().forEach(directory -> directory.toFile().delete());
        leaveGroups();
    }

    /** Moves all processes of the {@link #former} cgroup to a directory of this one. */
    final void takeProcesses(final Path target) throws IOException {
        final Path source = former.directories().get(0).resolve(PROCESSES);
        for (int round = 0; round < MOVE_ROUNDS; round++) {
            final List<String> pids = KernelFiles.words(source);
            if (pids.isEmpty()) {
                return;
            }
            for (final String pid : pids) {
                try {
                    KernelFiles.write(target.resolve(PROCESSES), pid);
                } catch (final IOException refused) {
                    if (Files.exists(ProcFiles.PROC.resolve(pid))) {
                        throw refused;
                    }
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(round));
        }
        throw new IOException("processes remain in " + source.getParent());
    }

    final void removeFormer() throws IOException {
        if (former != null) {
            former.remove();
            former = null;
        }
    }

    private void leaveGroups() {
        if (seat != null) {
            groups.leave(seat);
        }
    }

    @Override
    public final boolean countsTasks() {
        return true;
    }

    @Override
    public final void watch(final Process process) {
        while (process.isAlive()) {
            Programs.awaitExit(process, TimeUnit.DAYS.toMillis(1));
        }
    }

    @Override
    public final void remove() throws IOException {
        removeFormer();
        for (final Path directory : directories()) {
            Programs.await(
                    "the processes of " + directory,
                    () -> {
                        for (final String pid : KernelFiles.words(directory.resolve(PROCESSES))) {
                            ProcessHandle.of(Long.parseLong(pid))
                                    .ifPresent(ProcessHandle::destroyForcibly);
                        }
                        return directory.toFile().delete() || !Files.exists(directory);
                    });
        }
        leaveGroups();
    }
}
