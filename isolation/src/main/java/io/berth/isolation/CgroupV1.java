package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A cgroup of version 1: a directory for each controller. */
final class CgroupV1 extends Cgroup {
    static final List<String> CONTROLLERS = List.of("memory", "pids", "cpu", "freezer");

    /** A group's weight is spread over the processors: on each, half that of a worker's thread. */
    static final int SHARES_OF_GUESTS = 512 * Runtime.getRuntime().availableProcessors();

    private final Map<String, Path> byController;

    /**
     * @param byController has memory and pids at least.
     */
    CgroupV1(final Map<String, Path> byController) {
        this.byController = byController;
    }

    @Override
    List<Path> directories() {
        return byController.values().stream().distinct().toList();
    }

    @Override
    int version() {
        return 1;
    }

    @Override
    boolean sharesProcessor() {
        return byController.containsKey("cpu");
    }

    @Override
    Limits.Factory createForGuests(final String name, final long maxTasks) throws IOException {
        final CgroupV1 guests = child(name, maxTasks);
        guests.weigh(SHARES_OF_GUESTS);
        return guest -> guests.child(guest, MAX_TASKS);
    }

    private CgroupV1 child(final String name, final long maxTasks) throws IOException {
        final Map<String, Path> below = new TreeMap<>(byController);
        below.replaceAll((controller, directory) -> directory.resolve(name));
        final CgroupV1 child = new CgroupV1(below);
        child.create(below.get("pids"), maxTasks);
        return child;
    }

    private void weigh(final long shares) throws IOException {
        if (sharesProcessor()) {
            KernelFiles.write(file("cpu.shares"), shares);
        }
    }

    private Path file(final String name) {
        return byController.get(name.substring(0, name.indexOf('.'))).resolve(name);
    }

    /** A thread that moves itself spares the kernel a lock that takes milliseconds. */
    @Override
    public String joinScript() {
        return directories().stream()
                .map(directory -> "echo 0 >" + Programs.quote(directory.resolve("tasks")) + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public void limitMemory(final long bytes) throws IOException {
        KernelFiles.write(file("memory.limit_in_bytes"), bytes);
        KernelFiles.writeIfThere(file("memory.memsw.limit_in_bytes"), bytes);
        KernelFiles.write(file("memory.swappiness"), 0);
        // Inherited: where the killer is off, a guest would hang at its limit.
        KernelFiles.write(file("memory.oom_control"), 0);
        weigh(bytes >> 20);
    }

    @Override
    public boolean ranOutOfMemory() {
        return KernelFiles.field(KernelFiles.words(file("memory.oom_control")), "oom_kill") > 0;
    }

    @Override
    public long peakMemoryBytes() {
        return KernelFiles.number(file("memory.max_usage_in_bytes"));
    }

    @Override
    public void setFrozen(final boolean frozen) throws IOException {
        if (byController.containsKey("freezer")) {
            KernelFiles.write(file("freezer.state"), frozen ? "FROZEN" : "THAWED");
        }
    }
}
