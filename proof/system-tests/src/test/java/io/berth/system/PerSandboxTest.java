package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.oneNode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.berth.client.BerthClient;
import io.berth.client.FunctionInfo;
import io.berth.client.InvocationFuture;
import io.berth.client.InvocationInfo;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.EndReason;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.admin.AdminSession;
import io.berth.proof.drill.WorkerDrills;
import io.berth.proof.harness.DrillSettings;
import io.berth.proof.harness.Harness;
import io.berth.proof.process.ProcessFunctions;
import io.berth.testing.Program;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that share a sandbox, on a real cluster. */
@Tag("long")
@Timeout(300)
class PerSandboxTest {
    private static final String NAME = "shared";

    /** Three calls must meet in one process, which says so from then on. */
    private static final String SOURCE =
            """
            import threading
            marked, never = threading.Event(), threading.Event()
            three = threading.Barrier(3)
            def handler(event, context):
                if event != "ask":
                    three.wait()
                    marked.set()
                if event == "hang":
                    never.wait()
                return marked.is_set()
            """;

    @Test
    void shouldAnswerACancelAtOnceAndKeepItsSlotUntilTheProcessEnds() {
        Program.require("python3");
        try (TestCluster cluster = TestCluster.of(oneNode())) {
            final AdminSession operator = cluster.operator();
            final BerthClient client = cluster.client();
            cluster.createFunction(
                    ProcessFunctions.script(
                            cluster.local(),
                            Harness.synthetic(TENANT, NAME, Duration.ofMinutes(10), 3, 10),
                            FunctionRuntime.PYTHON,
                            "app.py",
                            SOURCE));
            operator.setPerSandbox(TENANT, NAME, 4);
            final InvocationFuture first = call(client, "hang");
            final InvocationFuture second = call(client, "hang");
            assertEquals("true", call(client, "meet").join().text());
            cluster.await("two calls", () -> operator.status().inFlight() == 2);
            final List<InvocationInfo> hanging = operator.listInvocations();

            operator.cancelInvocation(hanging.get(0).invocationId());
            cluster.await("the answer", () -> first.isDone() || second.isDone());
            assertEquals("false", call(client, "ask").join().text(), "in another process");
            cluster.await("it to be idle", () -> operator.status().sandboxesIdle() == 1);
            final FunctionInfo shown = operator.describeFunction(TENANT, NAME);
            assertEquals(
                    List.of(4, 2, 1), List.of(shown.perSandbox(), shown.inFlight(), shown.busy()));
            assertNotEquals(first.isDone(), second.isDone(), "the other goes on");

            operator.cancelInvocation(hanging.get(1).invocationId());
            assertEquals(EndReason.CANCELLED, first.join().reason());
            assertEquals(EndReason.CANCELLED, second.join().reason());
            cluster.await(
                    "the process to end", () -> cluster.worker(cluster.worker(0)).sandboxes() == 1);
            assertEquals(0, operator.status().inFlight());
        }
    }

    @Test
    void shouldPassTheDrillForALostWorkerWithSharedSandboxesAndTransfers() {
        final int perSandbox = 4;
        DrillAssert.assertPasses(
                WorkerDrills.stallPastGrace(Duration.ofMillis(7_500)),
                new DrillSettings("default", 60, 1, 3, 3, 0, null, false, perSandbox, true),
                null);
    }

    private static InvocationFuture call(final BerthClient client, final String event) {
        return client.invoke(
                TENANT + "/" + NAME,
                ('"' + event + '"').getBytes(StandardCharsets.UTF_8),
                InvokeOptions.defaults().withMayBook(false).withDeadline(Duration.ofMinutes(4)));
    }
}
