package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.kernel.CpuAccount;
import io.berth.kernel.CpuTime;
import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against directories that are laid out as the kernel's are. */
class CgroupsTest {
    private static final String UNIT = "cgroup/system.slice/berth-worker.service/";
    private static final String GUEST = UNIT + "all/tenant-1/function-2/1/";
    private static final String SELF = Long.toString(ProcessHandle.current().pid());

    @TempDir Path root;
    private HostCgroups host;

    @BeforeEach
    void makeUpAUnitOnVersion2() throws IOException {
        host = new HostCgroups(root.resolve("proc"), root.resolve("systemctl").toString());
        put(
                "proc/self/mountinfo",
                "1 0 8:1 / / rw - ext4 /dev/a rw\n30 1 0:26 / "
                        + root
                        + "/cgroup rw shared:4 - cgroup2 cgroup2 rw,nsdelegate");
        put("proc/self/cgroup", "0::/system.slice/berth-worker.service");
        put("proc/self/status", "Uid: 104 104 104 104");
        cgroup(UNIT);
        put(UNIT + "cgroup.type", "domain");
    }

    @Test
    void shouldMoveTheWorkerToALeafAndLimitEachGuest() throws IOException {
        put("proc/sys/kernel/pid_max", "32768");
        put(UNIT + "pids.max", "5000");
        final Cgroup own = host.find();
        final GuestLimits guest = own.createForGuests("all", host.maxTasks(own)).create("1");
        guest.assign(FairGroupsTest.spec("a", "f", 256), 77);
        for (final String optional :
                List.of("memory.swap.max", "memory.oom.group", "cgroup.freeze")) {
            put(GUEST + optional, "");
        }
        guest.limitMemory(256 << 20);
        guest.setFrozen(true);
        Programs.run(List.of("sh"), guest.joinScript());

        assertEquals(List.of(SELF, "1000"), get(UNIT + "berth-main/", "cgroup.procs cpu.weight"));
        assertEquals(
                List.of("+memory +pids +cpu", "5000"),
                get(UNIT, "cgroup.subtree_control pids.max"));
        assertEquals(
                List.of("+memory +pids +cpu", "2500", ""),
                get(UNIT + "all/", "cgroup.subtree_control pids.max cgroup.procs"));
        assertEquals(
                List.of("+memory +pids +cpu", "", "+memory +pids +cpu", "64"),
                get(
                        UNIT + "all/tenant-1/",
                        "cgroup.subtree_control cpu.weight function-2/cgroup.subtree_control function-2/cpu.weight"));
        assertEquals(
                List.of("268435456", "0", "", "64", "1024", "1", "0"),
                get(
                        GUEST,
                        "memory.max memory.swap.max memory.oom.group cpu.weight pids.max cgroup.freeze cgroup.procs"));
    }

    @Test
    void shouldReadWhatTheKernelCounts() throws IOException {
        final GuestLimits guest = host.find().createForGuests("all", 10).create("1");
        put(GUEST + "memory.events", "max 7\noom 1\noom_kill 0");
        put(GUEST + "memory.current", "5");
        assertFalse(guest.ranOutOfMemory());
        assertEquals(5, guest.peakMemoryBytes());
        put(GUEST + "memory.events", "max 7\noom 1\noom_kill 2\noom_group_kill 0");
        put(GUEST + "memory.peak", "9");
        assertTrue(guest.ranOutOfMemory());
        assertEquals(9, guest.peakMemoryBytes());
        put(GUEST + "cpu.stat", "usage_usec 8\nuser_usec 5");
        assertCounts(guest, GUEST + "cgroup.threads");
    }

    @Test
    void shouldMoveAPreparedGuestToTheGroupThatItsFunctionHasAlready() throws IOException {
        final GuestLimits.Factory guests = host.find().createForGuests("all", 10);
        guests.create("1").assign(FairGroupsTest.spec("a", "f", 256), 77);
        final GuestLimits second = guests.create("2");
        second.assign(FairGroupsTest.spec("a", "f", 256), 78);
        second.limitMemory(256 << 20);
        assertEquals(
                List.of("", "78", "1024", "268435456"),
                get(
                        UNIT + "all/tenant-1/function-2/",
                        "1/cgroup.procs 2/cgroup.procs 2/pids.max 2/memory.max"));
    }

    @Test
    void shouldLowerTheLimitOfAMovedSpareByTheMemoryThatStaysBehind() throws Exception {
        final GuestSpec spec = FairGroupsTest.spec("a", "f", 256);
        final GuestLimits.Factory guests = host.find().createForGuests("all", 10);
        guests.create("1").assign(spec, 77);
        final GuestLimits spare = guests.create("2");
        spare.reserve(spec);
        final String left = UNIT + "all/tenant-1/function-3/2/";
        final String joined = UNIT + "all/tenant-1/function-2/2/";
        put(left + "cgroup.procs", "78");
        put(left + "cpu.stat", "usage_usec 5");
        put(left + "memory.current", "" + (30 << 20));
        put(left + "memory.stat", "inactive_file " + (20 << 20) + "\nactive_file " + (4 << 20));

        final FutureTask<Void> move =
                new FutureTask<>(
                        () -> {
                            spare.adopt(spec);
                            return null;
                        });
        new Thread(move).start();
        // As the kernel does, take the process off the old list once it is on the new one.
        Programs.await("the move", () -> get(joined, "cgroup.procs").contains("78"));
        put(left + "cgroup.procs", "");
        move.get();

        assertEquals(
                List.of("" + (250 << 20), "64", "1024"),
                get(joined, "memory.max cpu.weight pids.max"));
        put(joined + "memory.peak", "" + (1 << 20));
        assertEquals(7 << 20, spare.peakMemoryBytes());
        put(joined + "cpu.stat", "usage_usec 3");
        assertCounts(spare, joined + "cgroup.threads");
    }

    @ParameterizedTest
    @CsvSource({
        "proc/self/status,Uid: 0 0 0 0,is not delegated",
        UNIT + "cgroup.procs,1,is not delegated",
        UNIT + "cgroup.controllers,cpu pids,lacks the memory or pids controller",
        "proc/self/cgroup,'',has no cgroups"
    })
    void shouldSayWhyThereIsNone(final String file, final String content, final String why)
            throws IOException {
        put(file, content);
        assertTrue(assertThrows(IOException.class, host::find).getMessage().contains(why));
    }

    @Test
    void shouldTakeASharedCgroupThatSystemdHasMarked() throws IOException {
        assumeTrue(
                Files.getFileStore(root).supportsFileAttributeView("user"),
                "no extended attributes");
        put(UNIT + "cgroup.procs", "1\n" + SELF);
        Files.setAttribute(root.resolve(UNIT), "user:delegate", new byte[] {'1'});
        assertEquals(List.of(root.resolve(UNIT)), host.find().directories());
    }

    @Test
    void shouldTakeASharedCgroupOnlyIfTheUsersSystemdSaysThatItIsDelegated() throws IOException {
        final String apps = "/user.slice/user-7.slice/user@7.service/app.slice/";
        put(
                "systemctl",
                """
                #!/bin/sh
                case "$XDG_RUNTIME_DIR $*" in
                  "/run/user/7 --user show --property=Delegate --value -- cell.scope") echo yes ;;
                  *terminal.scope) echo no ;;
                  *) exit 1 ;;
                esac""");
        Scripts.readable(root.resolve("systemctl"));
        for (final String scope : List.of("terminal.scope", "unanswered.scope", "cell.scope")) {
            cgroup("cgroup" + apps + scope + "/");
            put("cgroup" + apps + scope + "/cgroup.procs", "1\n" + SELF);
        }

        for (final String scope : List.of("terminal.scope", "unanswered.scope")) {
            put("proc/self/cgroup", "0::" + apps + scope);
            assertTrue(
                    assertThrows(IOException.class, host::find)
                            .getMessage()
                            .endsWith("is not delegated"));
        }
        put("proc/self/cgroup", "0::" + apps + "cell.scope");
        assertEquals(
                List.of(root.resolve("cgroup" + apps + "cell.scope")), host.find().directories());
    }

    @Test
    void shouldPutASecondWorkersGuestsBesideTheLeaf() throws IOException {
        put("proc/self/cgroup", "0::/system.slice/berth-worker.service/berth-main");
        assertEquals(List.of(root.resolve(UNIT)), host.find().directories());
    }

    @Test
    void shouldDoWithoutTheProcessorsController() throws IOException {
        put(UNIT + "cgroup.controllers", "memory pids");
        host.find().createForGuests("all", 10).create("1").limitMemory(1 << 30);
        assertEquals(
                List.of("+memory +pids", "", ""),
                get(
                        UNIT,
                        "cgroup.subtree_control berth-main/cpu.weight all/tenant-1/function-2/1/cpu.weight"));
    }

    @Test
    void shouldVacateTheTopOfAContainerButNotThatOfTheHost() throws IOException {
        put("proc/self/cgroup", "0::/");
        put("proc/self/status", "Uid: 0 0 0 0");
        cgroup("cgroup/");
        host.find().createForGuests("all", 10);
        assertFalse(Files.exists(root.resolve("cgroup/berth-main")));
        put("cgroup/cgroup.type", "domain");
        host.find().createForGuests("all", 10);
        assertEquals(List.of(SELF), get("cgroup/berth-main/", "cgroup.procs"));
    }

    @Test
    void shouldPreferVersion1WhereThatHasTheMemory() throws IOException {
        final StringBuilder mounts = new StringBuilder(get("proc/self/", "mountinfo").get(0));
        for (final String controllers : List.of("memory", "pids", "cpu,cpuacct")) {
            Files.createDirectories(root.resolve(controllers));
            mounts.append(
                    "\n31 1 0:27 /docker/a %s/%2$s rw - cgroup cgroup rw,%2$s"
                            .formatted(root, controllers));
        }
        put("proc/self/mountinfo", mounts.toString());
        put(
                "proc/self/cgroup",
                "3:memory:/docker/a\n2:pids:/docker/a\n1:cpu,cpuacct:/docker/a\n0::/");

        final GuestLimits guest = host.find().createForGuests("all", 10).create("1");
        final String script =
                guest.joinScript() + guest.assign(FairGroupsTest.spec("a", "f", 256), 77);
        guest.limitMemory(256 << 20);
        Programs.run(List.of("sh"), script);

        final String function = "cpu,cpuacct/all/tenant-1/function-2/";
        assertEquals(List.of("256", "256", "0"), get(function, "cpu.shares 1/cpu.shares 1/tasks"));
        assertEquals(
                List.of("268435456", "1024", "" + CgroupV1.SHARES_OF_GUESTS, "0"),
                get(
                        "",
                        "memory/all/1/memory.limit_in_bytes pids/all/1/pids.max cpu,cpuacct/all/cpu.shares memory/all/1/tasks"));
        put(function + "1/cpuacct.usage", "8000");
        assertCounts(guest, function + "1/tasks");
    }

    private void assertCounts(final GuestLimits guest, final String threadIds) throws IOException {
        put(threadIds, "41\n42");
        put("proc/41/schedstat", "6000 900 1");
        put("proc/42/schedstat", "2000 100 1");
        final CpuAccount account = new CpuAccount(guest.cpuCounter(host.proc()).orElseThrow(), 0);
        assertEquals(new CpuTime(8_000, 1_000), account.read(20_000));
        assertEquals(new CpuTime(8_000, 1_000), account.read(40_000));
    }

    private void cgroup(final String directory) throws IOException {
        put(directory + "cgroup.controllers", "cpuset cpu io memory pids");
        put(directory + "cgroup.subtree_control", "");
        put(directory + "cgroup.procs", SELF);
    }

    private void put(final String file, final String content) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), content + "\n");
    }

    private List<String> get(final String directory, final String files) {
        return Stream.of(files.split(" "))
                .map(file -> KernelFiles.read(root.resolve(directory + file)))
                .toList();
    }
}
