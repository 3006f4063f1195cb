package io.berth.ops.top;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.cluster.CellLook;
import io.berth.ops.cluster.NodeView;
import io.berth.placement.CellOverview;
import io.berth.schemas.protocol.WorkerState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopScreenTest {
    private final TopScreen screen = new TopScreen("prod");
    private int perSandbox = 1;

    /** So many runs of 2 ms by that second, of each of 40 functions. */
    private void look(final int term, final int second, final long runs) {
        final long[] counts = new long[CellOverview.Latency.BUCKETS];
        counts[4] = runs;
        final CellOverview.Latency latency = new CellOverview.Latency(counts, 0);
        final CellOverview cell =
                new CellOverview(
                        second * 1_000_000_000L,
                        3,
                        5,
                        40,
                        1,
                        0,
                        0,
                        Map.of("active", 1L),
                        Map.of(),
                        Map.of("warm", runs),
                        Map.of(),
                        Map.of(),
                        latency,
                        latency,
                        latency,
                        IntStream.range(0, 40)
                                .mapToObj(
                                        i ->
                                                new CellOverview.FunctionUse(
                                                        "t",
                                                        i + "\u009b" + "f".repeat(60),
                                                        0,
                                                        -1,
                                                        0,
                                                        16,
                                                        perSandbox,
                                                        0,
                                                        runs,
                                                        runs * 2_000_000,
                                                        0,
                                                        0))
                                .toList(),
                        List.of(new CellOverview.TenantUse("t", 5, 5, 3)),
                        List.of(
                                new CellOverview.WorkerUse(
                                        "w", WorkerState.DEAD, false, 0, 4, 1, 0, 50, 100)));
        final NodeView leader =
                new NodeView(0, true, NodeView.LEADER, term, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 2, 2);
        screen.add(
                new CellLook(
                        Instant.ofEpochSecond(second), List.of(leader), leader, cell, List.of()));
    }

    private void assertShows(final String... wanted) {
        final List<String> lines =
                screen.lines(23, 80).stream().map(line -> line.replaceAll(" +", " ")).toList();
        assertTrue(lines.containsAll(List.of(wanted)), () -> String.join("\n", lines));
        assertTrue(screen.lines(23, 80).stream().allMatch(line -> line.length() <= 80));
    }

    @Test
    void shouldFitRatesProblemsAndEveryTableIntoASmallTerminal() {
        look(1, 0, 0);
        look(1, 20, 1_000);
        look(1, 22, 1_300);
        assertShows(
                "placed/s 150 (warm 150)",
                "p50, p99 wait <2.5 ms, <2.5 ms run <2.5 ms, <2.5 ms start <2.5 ms, <2.5 ms",
                "WRONG worker w is DEAD",
                "WRONG calls wait at the limit of tenant t",
                "t/0?" + "f".repeat(19) + "~ 150 2 0 0 0 - 0",
                "and 35 more",
                "t 5 5 3",
                "w DEAD 0 4 1 0 50");
    }

    @Test
    void shouldGoOnWithoutALeaderAndNeverCompareTwo() {
        screen.add(new CellLook(Instant.EPOCH, List.of(), null, null, List.of("no node leads")));
        assertShows("WRONG no node leads");
        look(1, 2, 10);
        look(2, 4, 5_000);
        assertShows("placed/s 0");
        look(2, 6, 5_001);
        assertShows("placed/s 0.5 (warm 0.5)");
    }

    @Test
    void shouldShowSlotsWhereSandboxesAreShared() {
        perSandbox = 64;
        look(1, 0, 0);
        assertShows("t/0?" + "f".repeat(11) + "~ 0 - 0 0 0 - 0 16x64");
    }
}
