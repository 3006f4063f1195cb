package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A cgroup of either version: the worker's, that of all its guests, or that of one. */
abstract class Cgroup implements Limits {
    static final String PROCESSES = "cgroup.procs";

    /** Null unless this is a guest's cgroup and the host nests those. */
    FairGroups groups;

    /** The guest's place in {@link #groups}; null until it has one. */
    FairGroups.Seat seat;

    /** One in each hierarchy. */
    abstract List<Path> directories();

    abstract int version();

    abstract boolean sharesProcessor();

    /** Makes the child for all guests, which weighs less than the worker. */
    abstract Limits.Factory createForGuests(String name, long maxTasks) throws IOException;

    /**
     * Makes it. Nothing stays if that fails.
     *
     * @param ofTasks null if the directory that counts its tasks is created later.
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

    /** Removes one that holds no process. */
    final void abandon() {
        directories().forEach(directory -> directory.toFile().delete());
        leaveGroups();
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
