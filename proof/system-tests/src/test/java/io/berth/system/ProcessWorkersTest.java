package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.EndReason;
import io.berth.code.FunctionRuntime;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.drill.WorkerDrills;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.Harness;
import io.berth.proof.process.ProcessFunctions;
import io.berth.wire.CallAttributes;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Functions in processes on a real cell: what their callers are told, and workers that fail. */
@Tag("long")
@Tag("waiting")
class ProcessWorkersTest {
    @Test
    void shouldTellWhyAFunctionFailsAndKeepEveryPromiseWhenAWorkerIsKilled() {
        final Drill drill = ProcessFunctions.inProcesses(WorkerDrills.loss(Duration.ofSeconds(5)));
        assumeTrue(drill.obstacle().get().isEmpty(), "python3 is not installed");
        try (Harness cell = new Harness(step -> {})) {
            start(cell);
            assertPasses(drill, 10, cell.cluster());

            final BerthClient client = cell.own(BerthClient.connect(cell.cluster().ingress()));
            deploy(cell, "import absent");
            final String reason = "No module named 'absent'";
            final InvocationResult unstarted = client.invoke("drill/app", new byte[0]).join();
            assertTrue(unstarted.message().contains(reason), unstarted::message);
            assertTrue(
                    cell.operator()
                            .describeFunction("drill", "app")
                            .startProblem()
                            .contains(reason));

            deploy(cell, "import time\ndef handler(event, context):\n while event: time.sleep(1)");
            final InvokeOptions withTail =
                    InvokeOptions.defaults().withAttributes(CallAttributes.NONE.withLogTail(true));
            final InvocationResult late =
                    client.invoke("drill/app", new byte[] {'1'}, withTail).join();
            assertEquals(EndReason.TIMED_OUT, late.reason());
            assertTrue(
                    new String(late.attributes().logTail(), UTF_8)
                            .contains("Task timed out after 2.00 seconds"));
            assertEquals("null", client.invoke("drill/app", new byte[0]).join().text());
        }
    }

    @Test
    void shouldKeepEveryPromiseWhenAWorkerStallsWithinItsGraceAndPastIt() {
        final Drill within =
                ProcessFunctions.inProcesses(
                        WorkerDrills.stallWithinGrace(Duration.ofMillis(3_500)));
        final Drill past =
                ProcessFunctions.inProcesses(WorkerDrills.stallPastGrace(Duration.ofMillis(7_500)));
        assumeTrue(within.obstacle().get().isEmpty(), "python3 is not installed");
        try (Harness cell = new Harness(step -> {})) {
            start(cell);
            assertPasses(within, 10, cell.cluster());
            assertPasses(past, 10, cell.cluster());
        }
    }

    private static void start(final Harness cell) {
        cell.start(
                new LocalClusterContext()
                        .nodes(1)
                        .workers(2)
                        .records(true)
                        .nodeProperty("berth.cell.start.timeout", "2m"));
    }

    private static void deploy(final Harness cell, final String source) {
        final FunctionSettings function =
                FunctionSettings.defaults("drill", "app").with(s -> s.timeoutNs = 2_000_000_000L);
        cell.createFunction(
                ProcessFunctions.script(
                        cell.cluster(), function, FunctionRuntime.PYTHON, "app.py", source));
    }
}
