package io.berth.isolation;

import io.berth.kernel.CgroupMounts;
import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the cgroup in which this process may create child cgroups. Changes nothing.
 *
 * @param proc the mount point of the proc file system.
 * @param systemctl the program used to query systemd.
 */
record HostCgroups(Path proc, String systemctl) {
    static final HostCgroups REAL = new HostCgroups(Path.of("/proc"), "systemctl");
    private static final Pattern UNIT_OF_USER = Pattern.compile(".*/user@(\\d+)\\.service/.+");
    private static final List<String> NEEDED = List.of("memory", "pids");

    /**
     * @throws IOException if no cgroup is usable; the message gives the reason.
     */
    Cgroup find() throws IOException {
        return directoryOf("memory").isPresent() ? version1() : version2();
    }

    /** Returns the task limit for all guests together: half that of the host or worker's unit. */
    long maxTasks(final Cgroup own) {
        return Stream.concat(
                                Stream.of(
                                        proc.resolve("sys/kernel/pid_max"),
                                        proc.resolve("sys/kernel/threads-max")),
                                own.directories().stream()
                                        .map(directory -> directory.resolve("pids.max")))
                        .map(KernelFiles::read)
                        .filter(text -> text.matches("\\d+"))
                        .mapToLong(Long::parseLong)
                        .min()
                        .orElse(32_768)
                / 2;
    }

    private Optional<Path> directoryOf(final String controller) {
        return new CgroupMounts(proc).placeOf(controller).map(CgroupMounts.Place::directory);
    }

    private Cgroup version1() throws IOException {
        final Map<String, Path> writable = new TreeMap<>();
        for (final String controller : CgroupV1.CONTROLLERS) {
            directoryOf(controller)
                    .filter(Files::isWritable)
                    .ifPresent(directory -> writable.put(controller, directory));
        }
        if (!writable.keySet().containsAll(NEEDED)) {
            throw new IOException("this user can't write its cgroups (v1) for memory and pids");
        }
        return new CgroupV1(writable);
    }

    private Cgroup version2() throws IOException {
        final Path own =
                directoryOf(CgroupMounts.UNIFIED)
                        .orElseThrow(() -> new IOException("the host has no cgroups"));
        final boolean vacated = own.endsWith(CgroupV2.LEAF);
        final Path directory = vacated ? own.getParent() : own;
        if (!Files.isWritable(directory.resolve("cgroup.subtree_control"))
                || !(vacated || isDelegated(directory))) {
            throw new IOException("the cgroup " + directory + " is not delegated");
        }
        final List<String> controllers = KernelFiles.words(directory.resolve("cgroup.controllers"));
        if (!controllers.containsAll(NEEDED)) {
            throw new IOException(
                    "the cgroup " + directory + " lacks the memory or pids controller");
        }
        return new CgroupV2(directory, controllers.contains("cpu"));
    }

    /**
     * Returns whether this process may manage the cgroup. Write access is not enough, since root
     * can write every cgroup and a user can write a terminal's. A container owns the top cgroup
     * that it sees. systemd marks delegated cgroups since version 251; older versions only made the
     * unit's user their owner.
     */
    private boolean isDelegated(final Path directory) {
        return new CgroupMounts(proc)
                        .hierarchies().stream()
                                .anyMatch(mount -> mount.mountPoint().equals(directory))
                || isMarked(directory)
                || isDelegatedByUsersSystemd(directory)
                || !KernelFiles.isRoot(proc.resolve("self")) && holdsOnlyUs(directory);
    }

    private static boolean isMarked(final Path directory) {
        try {
            return Arrays.equals(
                    (byte[]) Files.getAttribute(directory, "user:delegate"), new byte[] {'1'});
        } catch (final IOException
                | IllegalArgumentException
                | UnsupportedOperationException unmarked) {
            return false;
        }
    }

    /**
     * Asks the user's systemd, which sets no mark in Debian 12. Checking for foreign processes
     * would not do, because a local cluster's scope holds more than one worker.
     */
    private boolean isDelegatedByUsersSystemd(final Path directory) {
        final Matcher user = UNIT_OF_USER.matcher(directory.toString());
        if (!user.matches()) {
            return false;
        }
        final List<String> ask =
                List.of(
                        "env",
                        "XDG_RUNTIME_DIR=/run/user/" + user.group(1),
                        systemctl,
                        "--user",
                        "show",
                        "--property=Delegate",
                        "--value",
                        "--",
                        directory.getFileName().toString());
        try {
            return Programs.run(ask, "").equals("yes");
        } catch (final IOException unanswered) {
            return false;
        }
    }

    private static boolean holdsOnlyUs(final Path directory) {
        final ProcessHandle self = ProcessHandle.current();
        final List<String> held = KernelFiles.words(directory.resolve(Cgroup.PROCESSES));
        final List<ProcessHandle> ours =
                Stream.concat(Stream.of(self), self.descendants()).toList();
        return held.stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .allMatch(ours::contains);
    }
}
