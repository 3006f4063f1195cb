package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.kernel.CgroupMounts;
import io.berth.kernel.CpuAccount;
import io.berth.kernel.CpuTime;
import io.berth.kernel.KernelFiles;
import io.berth.kernel.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real processes that compete for one CPU. The tolerances allow for a busy host. */
@Tag("long")
class GuestCpuTest {
    private static final long MS = 1_000_000;
    private static final String SPIN = "while :; do :; done";
    private static final String SPIN_IN_CHILDREN =
            "while :; do (for ((i = 0; i < 1000; i++)); do :; done); done";

    @TempDir Path directory;
    private String cpu;

    @BeforeEach
    void chooseCpu() throws IOException {
        Scripts.assumePrograms("taskset");
        assumeTrue(Files.exists(Path.of("/proc/self/schedstat")), "the kernel has no schedstat");
        cpu = ProcFiles.affinity(ProcFiles.PROC).split("\\D")[0];
    }

    @ParameterizedTest
    @CsvSource({
        "BUBBLEWRAP,true",
        "RUNC,true",
        "PLAIN,true",
        "BUBBLEWRAP,false",
        "RUNC,false",
        "PLAIN,false"
    })
    void shouldTellWaitingForACpuFromBeingBlocked(final LauncherKind kind, final boolean cgroups)
            throws IOException {
        Scripts.assumeHostCan(kind);
        try (Scripts scripts = new Scripts(kind, directory, cgroups)) {
            final List<Guest> guests = new ArrayList<>();
            for (final String script : List.of("sleep 100", SPIN, SPIN, SPIN_IN_CHILDREN)) {
                guests.add(start(scripts, "a", "f", 64, script));
            }
            final long beforeNs = System.nanoTime();
            final List<CpuTime> used = measure(guests, 600 * MS);
            final double wallNs = System.nanoTime() - beforeNs;

            assertTrue(used.get(0).cpuNs() + used.get(0).waitNs() < 0.3 * wallNs, used::toString);
            for (final CpuTime time : used.subList(1, used.size())) {
                assertTrue(time.cpuNs() > 50 * MS && time.cpuNs() < 0.6 * wallNs, used::toString);
                assertTrue(time.cpuNs() + time.waitNs() > 0.6 * wallNs, used + " in " + wallNs);
            }
            guests.forEach(Guest::kill);
            guests.forEach(Scripts::endOf);
            assertTrue(scripts.launcher.cpuTime().totalNs() >= 600 * MS, "ended guests count");
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldCountAGuestThatExitsBeforeItIsRead(final boolean cgroups) throws IOException {
        try (Scripts scripts = new Scripts(LauncherKind.PLAIN, directory, cgroups)) {
            final long beforeNs = scripts.launcher.cpuTime().totalNs();
            scripts.run("until read ns _ </proc/$$/schedstat; ((ns > 200000000)); do :; done");
            final long usedNs = scripts.launcher.cpuTime().totalNs() - beforeNs;
            assertTrue(usedNs > 170 * MS, usedNs + " ns");
        }
    }

    @Test
    void shouldShareACpuByTenantThenByFunctionAndItsMemory() throws IOException {
        final Cgroup own = Scripts.assumeCgroups();
        assumeTrue(own.sharesProcessor(), "the controller cpu is not available");
        try (Scripts scripts = Scripts.of(LauncherKind.PLAIN, directory)) {
            final List<Guest> guests = new ArrayList<>();
            guests.add(start(scripts, "b", "alone", 64, SPIN));
            guests.add(start(scripts, "a", "large", 384, SPIN));
            for (int i = 0; i < 6; i++) {
                guests.add(start(scripts, "a", "many", 128, SPIN));
            }
            final List<CpuTime> used = measure(guests, 1_000 * MS);
            final double allNs = sum(used);
            assertEquals(0.5, used.get(0).cpuNs() / allNs, 0.1, used::toString);
            assertEquals(0.375, used.get(1).cpuNs() / allNs, 0.1, used::toString);
            assertEquals(0.125, sum(used.subList(2, 8)) / allNs, 0.07, used::toString);

            guests.forEach(Guest::kill);
            guests.forEach(Scripts::endOf);
            for (final Path hierarchy : own.directories()) {
                final Path all = hierarchy.resolve(scripts.workspace().getFileName());
                // The spare guest keeps one.
                assertTrue(KernelFiles.list(all).stream().filter(Files::isDirectory).count() <= 1);
            }
        }
    }

    @Test
    void shouldCountACgroupOfVersion2OnTheRealKernel() throws IOException {
        final Path parent =
                new CgroupMounts(ProcFiles.PROC)
                        .placeOf(CgroupMounts.UNIFIED)
                        .map(CgroupMounts.Place::directory)
                        .orElse(null);
        assumeTrue(parent != null && Files.isWritable(parent), "no writable cgroup of version 2");
        final CgroupV2 cgroup =
                new CgroupV2(Files.createTempDirectory(parent, "berth-test-"), false);
        try {
            final long beforeNs = System.nanoTime();
            final CpuAccount account =
                    new CpuAccount(cgroup.cpuCounter(ProcFiles.PROC).orElseThrow(), beforeNs);
            final String pinned = "taskset -c " + cpu + " timeout 60 sh -c '" + SPIN + "'";
            Programs.builder(List.of("sh", "-ec", cgroup.joinScript() + pinned + " & " + pinned))
                    .start();
            Programs.await("CPU time", () -> account.read(System.nanoTime()).cpuNs() > 200 * MS);
            final CpuTime time = account.read(System.nanoTime());
            assertTrue(time.cpuNs() < 1.5 * (System.nanoTime() - beforeNs), time::toString);
            assertTrue(time.waitNs() > 100 * MS, time::toString);
        } finally {
            cgroup.remove();
        }
    }

    @Test
    void shouldGiveAGuestTheCpusThatTheWorkerHasAtItsStart() throws IOException {
        final String all = ProcFiles.affinity(ProcFiles.PROC);
        assumeTrue(!all.equals(cpu), "the host has one CPU");
        final String thread = Path.of("/proc/thread-self").toRealPath().getFileName().toString();
        try (Scripts scripts = Scripts.of(LauncherKind.PLAIN, directory)) {
            Programs.run(List.of("taskset", "-pc", cpu, thread), "");
            assertEquals(cpu, scripts.run("grep Cpus_allowed_list /proc/self/status | cut -f2"));
        } finally {
            Programs.run(List.of("taskset", "-pc", all, thread), "");
        }
    }

    @Test
    void shouldSweepTheFlatCgroupsOfAnOlderWorkerAndNestedOnes() throws IOException {
        final Path workspace = Files.createTempDirectory(directory, "berth-sandboxes-");
        final Path all =
                Scripts.assumeCgroups().directories().get(0).resolve(workspace.getFileName());
        Files.writeString(workspace.resolve("cgroups"), all + "\n");
        final List<Process> left = new ArrayList<>();
        try {
            for (final String guest : List.of("1", "tenant-1/function-2/3")) {
                final Path cgroup = Files.createDirectories(all.resolve(guest));
                left.add(new ProcessBuilder("sleep", "100").start());
                KernelFiles.write(
                        cgroup.resolve(Cgroup.PROCESSES), left.get(left.size() - 1).pid());
            }
            Launchers.cleanUp(directory);
            assertFalse(Files.exists(all));
        } finally {
            left.forEach(Process::destroyForcibly);
            Launchers.cleanUp(directory);
        }
    }

    private Guest start(
            final Scripts scripts,
            final String tenant,
            final String function,
            final int memoryMb,
            final String script)
            throws IOException {
        final List<String> command =
                List.of("taskset", "-c", cpu, "bash", "-c", "echo up; " + script);
        final Guest guest = scripts.start(scripts.spec(command, memoryMb, tenant, function));
        assertEquals("up", Scripts.nextLine(guest.output()));
        return guest;
    }

    /** Reads the guests in rounds, until they have used this much CPU time between them. */
    static List<CpuTime> measure(final List<Guest> guests, final long cpuNs) throws IOException {
        final List<CpuTime> before = guests.stream().map(Guest::cpuTime).toList();
        final List<CpuTime> used = new ArrayList<>();
        Programs.await(
                "CPU time",
                () -> {
                    LockSupport.parkNanos(100 * MS);
                    used.clear();
                    guests.forEach(
                            guest -> used.add(guest.cpuTime().minus(before.get(used.size()))));
                    return sum(used) >= cpuNs;
                });
        return used;
    }

    static long sum(final List<CpuTime> times) {
        return times.stream().mapToLong(CpuTime::cpuNs).sum();
    }
}
