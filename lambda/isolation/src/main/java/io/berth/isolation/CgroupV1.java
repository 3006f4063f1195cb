package io.berth.isolation;

import io.berth.kernel.CpuCounter;
import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * A v1 cgroup, which has a directory for each controller. Guests are nested by tenant and function
 * only in the hierarchy of the cpu controller.
 */
final class CgroupV1 extends Cgroup {
    static final List<String> CONTROLLERS = List.of("memory", "pids", "cpu", "cpuacct", "freezer");

    /** Gives all guests together half the weight of one worker thread on each CPU. */
    static final int SHARES_OF_GUESTS = 512 * Runtime.getRuntime().availableProcessors();

    private final Map<String, Path> byController;

    /** The controllers in the cpu hierarchy, whose directory {@link #assign} creates later. */
    private final List<String> nested = new ArrayList<>();

    private String name;

    /** The CPU time of a spare in the group that it has left, if cpuacct is mounted with cpu. */
    private volatile long formerNs;

    /**
     * @param byController must contain at least the memory and pids controllers.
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
    GuestLimits.Factory createForGuests(final String name, final long maxTasks) throws IOException {
        final CgroupV1 guests = child(name, maxTasks);
        if (!sharesProcessor()) {
            return guest -> guests.child(guest, MAX_TASKS);
        }
        KernelFiles.write(guests.file("cpu.shares"), SHARES_OF_GUESTS);
        final FairGroups fair = new FairGroups(guests.byController.get("cpu"), CgroupV1::weigh);
        return guest -> guests.unassigned(guest, fair);
    }

    /** Creates a guest's cgroup, except in the cpu hierarchy, where its function must be known. */
    private CgroupV1 unassigned(final String name, final FairGroups fair) throws IOException {
        final CgroupV1 guest = new CgroupV1(new ConcurrentSkipListMap<>());
        guest.groups = fair;
        guest.name = name;
        byController.forEach(
                (controller, directory) -> {
                    if (directory.equals(byController.get("cpu"))) {
                        guest.nested.add(controller);
                    } else {
                        guest.byController.put(controller, directory.resolve(name));
                    }
                });
        guest.create(guest.byController.get("pids"), MAX_TASKS);
        return guest;
    }

    @Override
    public String assign(final GuestSpec spec, final long pid) throws IOException {
        if (groups == null) {
            return "";
        }
        seat = groups.take(spec);
        return join(createAtSeat());
    }

    @Override
    public String reserve(final GuestSpec blank) throws IOException {
        if (groups == null) {
            return "";
        }
        if (!List.of("cpu", "cpuacct").containsAll(nested)) {
            throw new IOException("the cgroup controllers " + nested + " share one hierarchy");
        }
        seat = groups.reserve();
        weigh(seat.directory(), blank.memoryBytes());
        return join(createAtSeat());
    }

    /** Only the CPU share changes, so the function need not wait for the kernel's slow move. */
    @Override
    public void settle(final GuestSpec function) throws IOException {
        if (groups == null || groups.claim(seat, function)) {
            return;
        }
        final FairGroups.Seat taken = groups.take(function);
        final Path left = byController.get("cpu");
        former = new CgroupV1(Map.of("cpu", left));
        former.groups = groups;
        former.seat = seat;
        seat = taken;
        final Path directory = createAtSeat();
        weigh(directory, function.memoryBytes());
        takeProcesses(directory);
        formerNs = usageNs(left);
        removeFormer();
    }

    private Path createAtSeat() throws IOException {
        final Path directory = Files.createDirectory(seat.directory().resolve(name));
        nested.forEach(controller -> byController.put(controller, directory));
        if (nested.contains("pids")) {
            KernelFiles.write(file("pids.max"), MAX_TASKS);
        }
        return directory;
    }

    private CgroupV1 child(final String name, final long maxTasks) throws IOException {
        final Map<String, Path> below = new TreeMap<>(byController);
        below.replaceAll((controller, directory) -> directory.resolve(name));
        final CgroupV1 child = new CgroupV1(below);
        child.create(below.get("pids"), maxTasks);
        return child;
    }

    private static void weigh(final Path group, final long memoryBytes) throws IOException {
        KernelFiles.write(group.resolve("cpu.shares"), memoryBytes >> 20);
    }

    private Path file(final String name) {
        return byController.get(name.substring(0, name.indexOf('.'))).resolve(name);
    }

    @Override
    public String joinScript() {
        return directories().stream().map(CgroupV1::join).collect(Collectors.joining());
    }

    /** Returns a command by which the shell moves itself, which avoids a slow kernel lock. */
    private static String join(final Path directory) {
        return "echo 0 >" + Programs.quote(directory.resolve("tasks")) + "\n";
    }

    @Override
    public Optional<CpuCounter> cpuCounter(final Path proc) {
        return byController.containsKey("cpuacct")
                ? Optional.of(
                        new CgroupCounter(
                                () -> formerNs + usageNs(byController.get("cpuacct")),
                                () -> byController.get("cpuacct").resolve("tasks"),
                                proc))
                : Optional.empty();
    }

    private static long usageNs(final Path directory) {
        return KernelFiles.number(directory.resolve("cpuacct.usage"));
    }

    @Override
    public void limitMemory(final long bytes) throws IOException {
        KernelFiles.write(file("memory.limit_in_bytes"), bytes + overheadBytes);
        KernelFiles.writeIfThere(file("memory.memsw.limit_in_bytes"), bytes + overheadBytes);
        KernelFiles.write(file("memory.swappiness"), 0);
        // Enable the OOM killer. If it were inherited as off, a guest would hang at its limit.
        KernelFiles.write(file("memory.oom_control"), 0);
        if (sharesProcessor()) {
            weigh(byController.get("cpu"), bytes);
        }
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
