package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.json.Json;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.RollingRestart;
import io.berth.ops.cluster.ServiceRestart;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Supervisor;
import io.berth.proof.harness.Harness;
import io.berth.system.Said;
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
@Tag("waiting")
class WholeRestartTest {
    @Test
    void shouldRestartEveryProcessThatWouldReturnAndNameTheOthers() throws IOException {
        try (LambdaCluster cell =
                new LambdaCluster(
                        new LocalClusterContext()
                                .nodes(3)
                                .workers(2)
                                .frontEnds(2)
                                .eventMembers(1)
                                .workerProperty("berth.worker.drain", "100ms"))) {
            final LocalCluster cluster = cell.cluster();
            cluster.awaitEventStore(Harness.LIMIT);
            append(cluster.worker(0), "worker", "berth.restart=exit");
            append(cell.frontEnd(0), "front-end", "berth.restart=exit");
            append(cell.frontEnd(1), "front-end", "berth.restart=exit\nberth.front.drain=soon");
            final Map<String, Long> before = pids(cluster);
            final Said said;
            try (Supervisor systemd = new Supervisor(cluster, line -> {}).start()) {
                cell.await("the processes to be watched", () -> systemd.watches(cell.frontEnd(0)));
                said = Said.run("cluster rolling-restart --json - --ingress", cluster.ingress());
            }

            assertEquals(0, said.code(), said::toString);
            final JsonNode report = Json.MAPPER.readTree(said.out());
            assertEquals(
                    List.of(3, 1, 1, 1, 2),
                    Stream.of("nodes", "eventMembers", "workers", "frontEnds", "leftOut")
                            .map(field -> report.get(field).size())
                            .toList(),
                    said::toString);
            assertTrue(
                    said.err().contains("left out worker-1: nothing would start it again")
                            && said.err()
                                    .contains(
                                            cell.url(1)
                                                    + ": it would not start with its settings: berth.front.drain=soon"),
                    said::toString);
            assertEquals(Set.of("worker-0", "front-end-0"), replaced(cluster, before));
            restartLocally(cell);
        }
    }

    private static void restartLocally(final LambdaCluster cell) {
        final LocalCluster cluster = cell.cluster();
        cell.frontEnd(1).stop(Harness.LIMIT);
        assertEquals(0, Said.run("workers drain worker-0 --dir", cluster.directory()).code());
        assertEquals(
                0,
                Said.run("functions create slow --timeout 1m --dir", cluster.directory()).code());
        // The synthetic function runs for this many microseconds.
        final CompletableFuture<Said> call =
                CompletableFuture.supplyAsync(
                        () -> Said.run("invoke slow --payload 5000000 --dir", cluster.directory()));
        try (AdminSession admin = AdminSession.connect(cluster.handle())) {
            cell.await(
                    "the call to run",
                    () ->
                            call.isDone()
                                    || admin.listWorkers().stream()
                                            .anyMatch(worker -> worker.busy() > 0));
        }
        final Map<String, Long> before = pids(cluster);
        final ServiceRestart restart =
                new ServiceRestart(
                        cluster,
                        new RollingRestart.Limits(Harness.LIMIT, Harness.LIMIT, Harness.LIMIT),
                        Harness.LIMIT,
                        line -> {});

        restart.run();

        assertEquals(0, call.join().code(), call.join()::toString);
        assertEquals(Set.of("events-0", "worker-1", "front-end-0"), replaced(cluster, before));
        assertEquals(Set.of("worker-0", "front-end-1"), restart.leftOut().keySet());
        assertEquals(0, Said.run("invoke slow --payload 1 --dir", cluster.directory()).code());
    }

    private static void append(final LocalProcess process, final String kind, final String lines)
            throws IOException {
        Files.writeString(
                process.directory().resolve(kind + ".properties"),
                lines + '\n',
                StandardOpenOption.APPEND);
    }

    private static Map<String, Long> pids(final LocalCluster cluster) {
        return cluster.processes()
                .collect(
                        Collectors.toMap(
                                LocalProcess::name,
                                process -> process.identity().orElseThrow().pid()));
    }

    private static Set<String> replaced(
            final LocalCluster cluster, final Map<String, Long> before) {
        final Map<String, Long> now = new HashMap<>(pids(cluster));
        now.entrySet().removeAll(before.entrySet());
        return now.keySet();
    }
}
