package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.kernel.CpuAccount;
import io.berth.kernel.CpuTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against a made-up /proc, without cgroups. Times are in milliseconds. */
class CpuAccountTest {
    private static final long MS = 1_000_000;

    @TempDir Path proc;
    private CpuAccount account;
    private CpuTime total = CpuTime.ZERO;
    private long nowNs;

    @BeforeEach
    void open() {
        account = new CpuAccount(new ProcessTree(proc, 1), nowNs);
    }

    @Test
    void shouldAddUpAllThreadsOfAllDescendants() throws IOException {
        thread(1, 1, 3, 1, "2");
        thread(2, 2, 40, 20, "");
        thread(2, 3, 7, 9, "4");
        thread(4, 4, 5, 2, "");
        assertRound(55, 32);
        assertRound(0, 0);
        thread(2, 2, 100, 200, "");
        assertRound(60, 180);
    }

    @Test
    void shouldLetChildrenThatCameAndWentWaitLikeTheThreadsThatItSees() throws IOException {
        thread(1, 1, 10, 20, "");
        stat(1, 10, 50);
        assertRound(60, 120);
    }

    @Test
    void shouldNotEstimateAWaitThatIsLongerThanTheRound() throws IOException {
        thread(1, 1, 1, 30, "");
        stat(1, 0, 100);
        assertRound(101, 149);
    }

    @Test
    void shouldCountThreadsThatHaveExited() throws IOException {
        thread(1, 1, 10, 0, "");
        stat(1, 90, 0);
        assertRound(90, 0);
    }

    @Test
    void shouldCountAChildOnceIfItIsReapedDuringAReading() throws IOException {
        thread(1, 1, 10, 0, "2");
        thread(2, 2, 100, 0, "");
        assertRound(110, 0);
        thread(1, 1, 10, 0, "");
        assertRound(0, 0);
        stat(1, 10, 120);
        assertRound(20, 0);
    }

    @Test
    void shouldCountOnAfterAProcessHasLeftTheTree() throws IOException {
        thread(1, 1, 10, 0, "2");
        thread(2, 2, 9_000, 0, "");
        assertRound(9_010, 0);
        thread(1, 1, 10, 0, "");
        assertRound(0, 0);
        assertRound(0, 0);
        thread(1, 1, 30, 5, "");
        assertRound(20, 5);
    }

    @Test
    void shouldIgnoreFilesThatAreOdd() throws IOException {
        thread(1, 1, 10, 5, "1 x 99");
        Files.writeString(proc.resolve("1/stat"), "1 (a) R 1e9 ? 99999999999999999999999");
        assertRound(10, 5);
        Files.writeString(proc.resolve("1/task/1/schedstat"), "\0 -");
        assertRound(0, 0);
    }

    private void assertRound(final long cpuMs, final long waitMs) {
        nowNs += 250 * MS;
        final CpuTime before = total;
        total = account.read(nowNs);
        assertEquals(new CpuTime(cpuMs * MS, waitMs * MS), total.minus(before));
    }

    private void thread(
            final int pid, final int id, final long cpuMs, final long waitMs, final String children)
            throws IOException {
        final Path thread = Files.createDirectories(proc.resolve(pid + "/task/" + id));
        Files.writeString(thread.resolve("schedstat"), cpuMs * MS + " " + waitMs * MS + " 7\n");
        Files.writeString(thread.resolve("children"), children);
    }

    private void stat(final int pid, final long ownMs, final long reapedMs) throws IOException {
        Files.writeString(
                proc.resolve(pid + "/stat"),
                "%d (a) 5 (b) S 0 1 1 0 -1 4194560 9 9 9 9 %d 0 0 %d 20 0 1\n"
                        .formatted(pid, ownMs / 10, reapedMs / 10));
    }
}
