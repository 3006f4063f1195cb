package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.EndReason;
import io.berth.manifest.FunctionRuntime;
import io.berth.proof.drill.WorkerDrills;
import io.berth.proof.harness.Drill;
import io.berth.proof.process.ProcessFunctions;
import io.berth.wire.CallAttributes;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Functions in processes on a real cluster: what their callers are told, and workers that fail. */
@Tag("long")
class ProcessWorkersTest {
    @Test
    void shouldTellWhyAFunctionFailsAndKeepEveryPromiseWhenAWorkerIsKilled() {
        final Drill drill = ProcessFunctions.inProcesses(WorkerDrills.loss(Duration.ofSeconds(5)));
        assumeTrue(drill.obstacle().get().isEmpty(), "python3 is not installed");
        try (TestCluster cluster = start()) {
            assertPasses(drill, 10, cluster.local());

            final BerthClient client = cluster.client();
            deploy(cluster, "import absent");
            final String reason = "No module named 'absent'";
            final InvocationResult unstarted = client.invoke("drill/app", new byte[0]).join();
            assertTrue(unstarted.message().contains(reason), unstarted::message);
            assertHas(cluster.operator().describeFunction("drill", "app").startProblem(), reason);

            deploy(
                    cluster,
                    "import time\ndef handler(event, context):\n while event: time.sleep(1)");
            final InvokeOptions withTail =
                    InvokeOptions.defaults().withAttributes(CallAttributes.NONE.withLogTail(true));
            final InvocationResult late =
                    client.invoke("drill/app", new byte[] {'1'}, withTail).join();
            assertEquals(EndReason.TIMED_OUT, late.reason());
            assertHas(
                    new String(late.attributes().logTail(), UTF_8),
                    "Task timed out after 2.00 seconds");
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
        try (TestCluster cluster = start()) {
            assertPasses(within, 10, cluster.local());
            assertPasses(past, 10, cluster.local());
        }
    }

    private static TestCluster start() {
        return TestCluster.of(
                oneNode().workers(2).records(true).nodeProperty("berth.cell.start.timeout", "2m"));
    }

    private static void deploy(final TestCluster cluster, final String source) {
        final FunctionSettings function =
                FunctionSettings.defaults("drill", "app").with(s -> s.timeoutNs = 2_000_000_000L);
        cluster.createFunction(
                ProcessFunctions.script(
                        cluster.local(), function, FunctionRuntime.PYTHON, "app.py", source));
    }
}
