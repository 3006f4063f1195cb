package io.berth.system;

import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.read;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator's commands against a real local cluster, as typed in a terminal. */
@Tag("long")
@Tag("concurrent")
class OperatorCommandsTest {
    @TempDir private Path directory;
    private Path cluster;
    private Berth berth;

    @BeforeEach
    void chooseCluster() {
        cluster = directory.resolve("cluster");
        berth = BERTH.with("--dir", cluster);
    }

    @AfterEach
    void stop() {
        berth.ok("cluster stop");
    }

    @Test
    void shouldStartUseSnapshotRestartAndStopALocalCluster() throws IOException {

        final JsonNode started = json("cluster start --workers 1 --failover-profile patient");
        berth.ok("functions create tests/f --tenant default --memory 128");
        berth.expect(0, "functions list").has("tests/f");
        berth.expect(0, "functions describe tests/f").has("128");
        berth.expect(0, "workers list").has("worker-0");
        berth.ok("invoke tests/f --payload 1000");

        assertEquals(200, invokeOverHttp(started.get("url").asText()));
        takeWorkersOutOfUseAndBack();
        setLimitsAndPolicy();
        describeAndCancel();

        final JsonNode soak =
                json(
                        "soak --rate 50 --duration 2 --hgrm",
                        directory.resolve("soak.hgrm").toString());
        assertHas(soak.toString(), "p99");
        assertTrue(Files.size(directory.resolve("soak.hgrm")) > 0);

        berth.ok("cluster snapshot");
        final JsonNode status = json("cluster status");
        assertHas(status.toString(), "digest");

        berth.ok("cluster stop");
        // Taken up again from its snapshot and log: the function is still there.
        startWithKeysOnAnotherPort();
        berth.expect(0, "functions list").has("tests/f");
        berth.ok("functions delete tests/f");
        assertLacks(berth.expect(0, "functions list").text(), "tests/f");
        berth.expect(1, "invoke tests/f --payload 1").has("UNKNOWN_FUNCTION");
    }

    @Test
    void shouldKeepTheStartTimeoutAndWarnOfAWorkerThatCannotStartSandboxes() throws IOException {

        final String start =
                "cluster start --nodes 1 --workers 1 --event-members 0 --warm-up 0s --start-timeout ";

        assertLacks(berth.expect(0, start + "4m").text(), "warning");
        berth.ok("cluster stop");
        Files.writeString(
                cluster.resolve("worker-0/worker.properties"),
                "berth.worker.isolation=microvm\nberth.worker.microvm.guest=" + directory + "\n",
                StandardOpenOption.APPEND);

        final String said = berth.expect(0, start + "5m").text();

        assertHas(
                said,
                "worker-0 is not ready: the worker cannot launch",
                "--start-timeout has no effect");
        assertTrue(
                Files.readAllLines(cluster.resolve("node-0/node.properties"))
                        .contains("berth.cell.start.timeout=240000ms"));
    }

    @Test
    void shouldStopARollingRestartAtTheFirstWorkerThatCannotStartSandboxes() throws IOException {
        berth.ok(
                "cluster start --workers 2 --event-members 0 --warm-up 0s --failover-profile patient");
        TestCluster.eventually(
                "a report of load",
                () ->
                        json("workers list").at("/workers/0/cpu").isObject()
                                && json("workers list").at("/workers/1/cpu").isObject());
        for (final String worker : List.of("worker-0", "worker-1")) {
            Files.writeString(
                    cluster.resolve(worker + "/worker.properties"),
                    "berth.worker.isolation=microvm\nberth.worker.microvm.guest="
                            + directory
                            + "\n",
                    StandardOpenOption.APPEND);
        }

        final String said = berth.expect(1, "cluster rolling-restart").text();

        assertHas(said, "worker-0 cannot start sandboxes since its restart");
        assertLacks(said, "restarting worker-1");
    }

    private void startWithKeysOnAnotherPort() {
        final String port = Integer.toString(new FreePorts().next());
        berth.ok("cluster start --workers 1 --http", port, "--require-keys");
        assertEquals(403, invokeOverHttp("http://127.0.0.1:" + port));
    }

    private int invokeOverHttp(final String url) {
        berth.ok("functions create web");
        final int status = Http.invoke(url, "web", "").send().statusCode();
        berth.ok("functions delete web");
        return status;
    }

    private void takeWorkersOutOfUseAndBack() {
        final String drained = berth.expect(0, "workers drain worker-0").text();
        assertHas(drained, "worker worker-0 is empty after ");
        final JsonNode workers = json("workers list");
        assertTrue(workers.at("/workers/0/drained").asBoolean(), workers::toString);
        berth.ok("workers undrain worker-0");
        berth.expect(1, "workers drain nobody").has("UNKNOWN_WORKER");

        berth.ok("zones evacuate 0 --deadline 2");
        final JsonNode policy = json("policy show");
        assertEquals(0, policy.at("/evacuatedZones/0").asInt(-1), policy::toString);
        berth.ok("zones restore 0");
        berth.expect(0, "workers list").has("ACTIVE");
    }

    private void setLimitsAndPolicy() {
        berth.ok("tenants set shop --concurrency 102 --weight 3");
        berth.ok("tenants set shop --memory-quota 65536");
        berth.ok("tenants set shop --code-quota 500");
        final JsonNode tenant = json("tenants set shop --max-queued 7");
        assertEquals(65_536, tenant.get("memoryQuotaMb").asInt());
        assertEquals(500, tenant.get("codeQuotaMb").asInt());
        assertEquals(102, tenant.get("concurrencyLimit").asInt(), "what is not given stays");
        assertEquals(3, tenant.get("weight").asInt());
        assertEquals(7, tenant.get("maxQueued").asInt());
        berth.expect(0, "tenants list").has("shop");
        final String create = "functions create cart --tenant shop --provisioned 1 --reserved";
        berth.expect(1, create, 3).has("RESERVED_TOO_HIGH");
        final JsonNode function = json(create, 2);
        assertEquals(1, function.get("provisionedRequested").asInt());

        final JsonNode policy = json("policy set --keep-alive greedy-dual --suspect-for 5s");
        assertEquals("greedy-dual", policy.get("keepAlive").asText());
        assertEquals(5_000, policy.get("suspectMs").asInt());
        assertEquals("hybrid", policy.get("placement").asText(), "what is not given stays");
    }

    private void describeAndCancel() {
        berth.expect(0, "invocations list").has("no open invocations");
        for (final String command : new String[] {"describe", "cancel"}) {
            berth.expect(1, "invocations", command, "77").has("invocation 77 is not open");
        }
    }

    private JsonNode json(final String words, final Object... more) {
        final Path file = directory.resolve("report.json");
        berth.ok(words, more, "--json", file);
        return parse(read(file));
    }
}
