package io.berth.system.lambda;

import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.RollingRestart;
import io.berth.ops.cluster.ServiceRestart;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Supervisor;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A rolling restart of all kinds of processes, by address as on servers, and then locally. */
@Tag("long")
@Tag("concurrent")
class WholeRestartTest {
    @Test
    void shouldRestartEveryProcessThatWouldReturnAndNameTheOthers() throws IOException {
        try (TestCluster cluster =
                TestCluster.of(
                        threeNodes()
                                .workers(2)
                                .frontEnds(2)
                                .eventMembers(1)
                                .workerProperty("berth.worker.drain", "100ms"))) {
            final LocalCluster local = cluster.local();

            append(local.worker(0), "worker", "berth.restart=exit");
            append(cluster.frontEnd(0), "front-end", "berth.restart=exit");
            append(cluster.frontEnd(1), "front-end", "berth.restart=exit\nberth.front.drain=soon");
            final Map<String, Long> before = pids(local);
            final Output said;
            try (Supervisor systemd = new Supervisor(local, line -> {}).start()) {
                cluster.await(
                        "the processes to be watched", () -> systemd.watches(cluster.frontEnd(0)));
                said = BERTH.run("cluster rolling-restart --json - --ingress", local.ingress());
            }

            final JsonNode report = parse(said.ok());
            assertEquals(
                    List.of(3, 1, 1, 1, 2),
                    Stream.of("nodes", "eventMembers", "workers", "frontEnds", "leftOut")
                            .map(field -> report.get(field).size())
                            .toList(),
                    said::toString);
            assertHas(
                    said.err(),
                    "left out worker-1: nothing would start it again",
                    cluster.url(1)
                            + ": it would not start with its settings: berth.front.drain=soon");
            assertEquals(Set.of("worker-0", "front-end-0"), replaced(local, before));
            restartLocally(cluster);
        }
    }

    private static void restartLocally(final TestCluster cluster) {
        final LocalCluster local = cluster.local();
        cluster.frontEnd(1).stop(Harness.LIMIT);
        cluster.berth().ok("workers drain worker-0");
        cluster.berth().ok("functions create slow --timeout 1m");
        // The synthetic function runs for this many microseconds.
        final CompletableFuture<Output> call =
                CompletableFuture.supplyAsync(
                        () -> cluster.berth().run("invoke slow --payload 5000000"));
        try (AdminSession admin = AdminSession.connect(local.handle())) {
            cluster.await(
                    "the call to run",
                    () ->
                            call.isDone()
                                    || admin.listWorkers().stream()
                                            .anyMatch(worker -> worker.busy() > 0));
        }
        final Map<String, Long> before = pids(local);
        final ServiceRestart restart =
                new ServiceRestart(
                        local,
                        new RollingRestart.Limits(Harness.LIMIT, Harness.LIMIT, Harness.LIMIT),
                        Harness.LIMIT,
                        line -> {});

        restart.run();

        call.join().exits(0);
        assertEquals(Set.of("events-0", "worker-1", "front-end-0"), replaced(local, before));
        assertEquals(Set.of("worker-0", "front-end-1"), restart.leftOut().keySet());
        cluster.berth().ok("invoke slow --payload 1");
    }

    private static void append(final LocalProcess process, final String kind, final String lines)
            throws IOException {
        Files.writeString(
                process.directory().resolve(kind + ".properties"),
                lines + '\n',
                StandardOpenOption.APPEND);
    }

    private static Map<String, Long> pids(final LocalCluster local) {
        return local.processes()
                .collect(
                        Collectors.toMap(
                                LocalProcess::name,
                                process -> process.identity().orElseThrow().pid()));
    }

    private static Set<String> replaced(final LocalCluster local, final Map<String, Long> before) {
        final Map<String, Long> now = new HashMap<>(pids(local));
        now.entrySet().removeAll(before.entrySet());
        return now.keySet();
    }
}
