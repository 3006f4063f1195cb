package io.berth.ops.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.WorkerCpu;
import io.berth.client.WorkerInfo;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.LabelText;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WorkerListTest {
    private static final WorkerInfo OLDER = worker("older", WorkerState.ACTIVE, null);
    private static final List<WorkerInfo> FLEET =
            List.of(
                    worker(
                            "fine",
                            WorkerState.ACTIVE,
                            new WorkerCpu(4_000, 4_000, 3_000, 1_000, 1_200, false)),
                    worker(
                            "crowded",
                            WorkerState.ACTIVE,
                            new WorkerCpu(2_000, 500, 0, 1_250, 600, false)),
                    worker(
                            "broken",
                            WorkerState.ACTIVE,
                            new WorkerCpu(4_000, 4_000, 4_000, 0, 1_200, true)),
                    worker(
                            "dead",
                            WorkerState.DEAD,
                            new WorkerCpu(4_000, 4_000, 0, 9_000, 10, true)),
                    OLDER);

    private static WorkerInfo worker(
            final String name, final WorkerState state, final WorkerCpu cpu) {
        return worker(name, state, cpu, "");
    }

    private static WorkerInfo worker(
            final String name, final WorkerState state, final WorkerCpu cpu, final String labels) {
        return new WorkerInfo(
                1,
                1,
                1,
                0,
                1_024,
                0,
                0,
                0,
                0,
                state,
                name,
                "host:1",
                labels,
                0,
                0,
                cpu != null && cpu.faulty(),
                false,
                -1,
                cpu);
    }

    private static List<String> printed(final List<WorkerInfo> workers) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        WorkerList.print(WorkerList.of(workers), new PrintStream(out, true, UTF_8));
        return out.toString(UTF_8).lines().toList();
    }

    @Test
    void shouldPrintTheLoadOfWorkersThatStillReport() {
        final List<String> lines = printed(FLEET);
        assertTrue(lines.get(3).matches("broken +ACTIVE .* FAULTY +0"), lines.get(3));
        assertEquals(
                List.of(
                        "",
                        "WORKER   CORES  AVAILABLE  IDLE  DEMAND  LOAD  SPEED  CONDITION",
                        "fine         4          4     3       1  0.25    1.2  ok",
                        "crowded      2        0.5     0    1.25  2.50    0.6  slow, saturated",
                        "broken       4          4     4       0  0.00    1.2  FAULTY",
                        "dead         -          -     -       -     -      -  not reported",
                        "older        -          -     -       -     -      -  not reported",
                        "FAULTY: worker broken cannot start processes; see its log for the problem on its host"),
                lines.subList(6, lines.size()));
    }

    @Test
    void shouldPrintSharedRuntimeLabelsOnceAndWithinAHundredColumns() {
        final String runtimes =
                IntStream.range(10, 30)
                        .mapToObj(minor -> LabelText.PREFERRED + "python3." + minor)
                        .collect(Collectors.joining(","));
        final List<String> lines =
                printed(
                        List.of(
                                worker("a", WorkerState.ACTIVE, null, "gpu," + runtimes),
                                worker("b", WorkerState.ACTIVE, null, runtimes)));

        assertTrue(lines.get(1).matches("a +ACTIVE .* gpu .*"), lines.get(1));
        assertEquals("runtime labels of all workers", lines.get(4));
        final List<String> wrapped = lines.subList(5, lines.size());
        assertEquals(runtimes, String.join("", wrapped).replace(" ", ""));
        assertTrue(wrapped.stream().allMatch(line -> line.length() <= 100), wrapped::toString);
    }

    @Test
    void shouldPrintOneTableIfNoWorkerReportsLoad() {
        assertEquals(2, printed(List.of(OLDER)).size());
    }

    @Test
    void shouldGiveProgramsTheLoadInCores() {
        final List<Map<String, Object>> workers = WorkerList.of(FLEET);
        assertEquals(
                Map.of(
                        "cores",
                        2.0,
                        "availableCores",
                        0.5,
                        "idleCores",
                        0.0,
                        "demandCores",
                        1.25,
                        "load",
                        2.5,
                        "relativeSpeed",
                        0.6),
                workers.get(1).get("cpu"));
        assertEquals(
                List.of(false, true, false, false, false),
                workers.stream().map(one -> one.get("slow")).toList());
        assertEquals(
                List.of(false, false, true, false, false),
                workers.stream().map(one -> one.get("faulty")).toList());
        assertNull(workers.get(4).get("cpu"));
    }
}
