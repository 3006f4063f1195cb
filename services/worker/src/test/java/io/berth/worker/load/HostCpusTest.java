package io.berth.worker.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.kernel.LauncherCpu;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a made-up host with four CPUs. A round has 25 ticks. */
class HostCpusTest {
    private static final long TICK_NS = 10_000_000;
    private static final int USER = 0;
    private static final int NICE = 1;
    private static final int IDLE = 3;
    private static final int IOWAIT = 4;
    private static final int STEAL = 7;

    @TempDir Path root;
    private final long[][] ticks = new long[4][10];
    private long jvmTicks = 100;
    private int jvmNice;
    private LauncherCpu processes = LauncherCpu.ZERO;
    private long nowNs;
    private HostCpus host;

    @BeforeEach
    void makeUpAHost() throws IOException {
        pin("0-3");
        open(0);
    }

    @Test
    void shouldShowInOneRoundThatACoreIsTakenOrReleased() throws IOException {
        assertRound(4_000, 4_000, 4_000);
        use(1, USER, 25);
        assertRound(4_000, 3_000, 3_000);
        assertRound(4_000, 4_000, 4_000);
    }

    @Test
    void shouldSmoothTheRoundingOfTicks() throws IOException {
        use(0, USER, 2);
        assertRound(4_000, 3_920, 3_920);
        assertRound(4_000, 3_960, 3_960);
    }

    @Test
    void shouldNotCountItsOwnJvmAndProcessesAsOtherPrograms() throws IOException {
        use(0, USER, 25);
        use(1, USER, 25);
        use(2, STEAL, 5);
        use(3, IOWAIT, 25);
        jvmTicks += 10;
        processes = new LauncherCpu(30 * TICK_NS, 0);
        assertRound(4_000, 3_400, 1_800);
    }

    @Test
    void shouldFollowTheAffinityMaskAndLookOnlyAtItsCpus() throws IOException {
        pin("0,2-3,9");
        use(1, USER, 25);
        assertRound(3_000, 3_000, 3_000);
        pin("1");
        use(1, USER, 25);
        assertRound(1_000, 0, 0);
    }

    @Test
    void shouldDiscountOnlyTheNicedWorkOfOtherPrograms() throws IOException {
        use(0, NICE, 25);
        assertRound(4_000, 3_750, 3_750);

        use(0, NICE, 25);
        use(1, USER, 25);
        processes = new LauncherCpu(25 * TICK_NS, 25 * TICK_NS);
        assertRound(4_000, 3_000, 2_000);

        jvmNice = 10;
        use(0, NICE, 25);
        assertRound(4_000, 3_000, 3_000);
    }

    @Test
    void shouldTakeTheSmallestQuotaOfVersion2AndIgnoreOthersUntilLessIsLeft() throws IOException {
        mount("cgroup2 cgroup2 rw", "0::/a/b/c");
        put("cpu.max", "1000 100000");
        put("cgroup/a/cpu.max", "150000 100000");
        put("cgroup/a/b/cpu.max", "max 100000");
        put("cgroup/a/b/c/cpu.max", "100000 50000");
        use(0, USER, 25);
        use(1, USER, 25);
        assertRound(1_500, 1_500, 1_500);
        for (int cpu = 0; cpu < 4; cpu++) {
            use(cpu, USER, 25);
        }
        jvmTicks += 25;
        assertRound(1_500, 1_000, 0);
    }

    @Test
    void shouldFollowAQuotaOfVersion1() throws IOException {
        mount("cgroup cgroup rw,cpu,cpuacct", "2:cpu,cpuacct:/a\n0::/");
        for (final String cgroup : List.of("cgroup/", "cgroup/a/")) {
            put(cgroup + "cpu.cfs_quota_us", "-1");
            put(cgroup + "cpu.cfs_period_us", "100000");
        }
        assertRound(4_000, 4_000, 4_000);
        put("cgroup/cpu.cfs_quota_us", "50000");
        for (long ns = LoadMeter.ROUND_NS;
                ns < HostCpus.QUOTA_INTERVAL_NS;
                ns += LoadMeter.ROUND_NS) {
            round();
        }
        assertRound(500, 500, 500);
    }

    @Test
    void shouldPreferTheSetting() throws IOException {
        open(1_500);
        assertRound(1_500, 1_500, 1_500);
        open(8_000);
        use(0, USER, 25);
        assertRound(8_000, 7_000, 7_000);
    }

    @Test
    void shouldAssumeNoOtherProgramsIfTheCountersDoNotMove() {
        assertEquals(
                new HostLoad(4_000, 4_000, 4_000, 7), host.read(LoadMeter.ROUND_NS, processes, 7));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "\0",
                "cpu\ncpu\ncpu-1 x\ncpu99999999999 1",
                "Cpus_allowed_list: 3-1,-",
                ")"
            })
    void shouldFallBackToTheJvmsCountIfFilesAreOdd(final String text) throws IOException {
        for (final String file :
                List.of(
                        "stat",
                        "thread-self/status",
                        "self/stat",
                        "self/cgroup",
                        "self/mountinfo")) {
            put("proc/" + file, text);
        }
        final int cores = 1_000 * Runtime.getRuntime().availableProcessors();
        assertEquals(
                new HostLoad(cores, cores, cores, 7), host.read(LoadMeter.ROUND_NS, processes, 7));
    }

    @Test
    void shouldAskTheJvmOnAHostWithoutProc() {
        host = new HostCpus(root.resolve("none"), 0, System.nanoTime());
        final long endNs = System.nanoTime() + 30_000_000_000L;
        HostLoad load;
        do {
            assertTrue(System.nanoTime() - endNs < 0, "this loop's CPU time never shows");
            load = host.read(System.nanoTime(), processes, 7);
            assertEquals(1_000 * Runtime.getRuntime().availableProcessors(), load.cores());
        } while (load.idle() >= load.available());
    }

    private void open(final int millicores) throws IOException {
        publish();
        host = new HostCpus(root.resolve("proc"), millicores, nowNs);
    }

    private void use(final int cpu, final int column, final int count) {
        ticks[cpu][column] += count;
        ticks[cpu][IDLE] -= count;
    }

    private void assertRound(final int cores, final int available, final int idle)
            throws IOException {
        assertEquals(new HostLoad(cores, available, idle, 7), round());
    }

    private HostLoad round() throws IOException {
        for (final long[] ofCpu : ticks) {
            ofCpu[IDLE] += 25;
        }
        nowNs += LoadMeter.ROUND_NS;
        publish();
        return host.read(nowNs, processes, 7);
    }

    private void publish() throws IOException {
        final StringBuilder stat = new StringBuilder("cpu  1 2 3 4 5 6 7 8 9 10");
        for (int cpu = 0; cpu < ticks.length; cpu++) {
            stat.append("\ncpu").append(cpu);
            for (final long count : ticks[cpu]) {
                stat.append(' ').append(count);
            }
        }
        put("proc/stat", stat + "\nintr 1 0");
        put(
                "proc/self/stat",
                "9 (java) S 0 1 1 0 -1 0 0 0 0 0 %d 0 5 5 20 %d 1".formatted(jvmTicks, jvmNice));
    }

    private void pin(final String list) throws IOException {
        put(
                "proc/thread-self/status",
                "Name:\tjava\nCpus_allowed_list:\t" + list + "\nMems_allowed:\t1");
    }

    private void mount(final String type, final String membership) throws IOException {
        put("proc/self/mountinfo", "30 1 0:26 / " + root.resolve("cgroup") + " rw - " + type);
        put("proc/self/cgroup", membership);
    }

    private void put(final String file, final String content) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), content + "\n");
    }
}
