package io.berth.system.lambda;

import static io.berth.system.TestCluster.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.PropertiesFile;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.wire.MicroVms;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/** Starts and calls a cluster whose one worker can change to emulated micro-VMs. */
final class Guests {
    static final Path FILES = Path.of("src/test/resources/microvm");

    /** On a loaded machine, one boot can take two minutes. */
    private static final Duration LIMIT = Duration.ofMinutes(8);

    private Guests() {}

    /** Starts a cluster with the timeouts that emulation needs. */
    static TestCluster start(final LocalClusterContext context) {
        return TestCluster.of(
                context.frontEnds(1)
                        .failoverProfile("patient")
                        .nodeProperty("berth.cell.start.timeout", "8m")
                        .nodeProperty("berth.cell.worker.short.grace", "1m")
                        .nodeProperty("berth.cell.worker.long.grace", "1m")
                        .workerProperty("berth.worker.runtime.python", "/usr/bin/python3"));
    }

    /** Skips the test on a host that cannot build and run a guest. */
    static void assumeHost() {
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "micro-VMs need x86-64");
        Program.requireAll(
                "qemu-system-x86_64",
                "mkfs.erofs",
                "mkfs.ext4",
                "busybox",
                "bwrap",
                "nft",
                "ip",
                "dpkg-query");
        assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "python3 is not installed");
        assumeTrue(Files.isWritable(Path.of("/dev/net/tun")), "/dev/net/tun is not available");
    }

    /** Returns whether the function that gave this result has the kernel of this test. */
    static boolean sharesKernel(final JsonNode result) throws IOException {
        final String own = Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id")).get(0);
        return UUID.fromString(own).equals(UUID.fromString(result.get("boot").asText()));
    }

    static void restartWorkerWith(final TestCluster cluster, final Path guest, final int spares)
            throws IOException {
        final LocalProcess worker = cluster.worker(0);
        worker.stop(Harness.LIMIT);
        PropertiesFile.update(
                worker.directory().resolve("worker.properties"),
                Map.of(
                        "berth.worker.isolation",
                        "microvm",
                        "berth.worker.microvm.accelerator",
                        "emulation",
                        "berth.worker.microvm.guest",
                        guest.toString(),
                        "berth.worker.microvm.spares",
                        Integer.toString(spares)));
        cluster.local().start(worker);
        cluster.await(
                "the worker",
                () -> cluster.berth().run("workers list --json=-").out().contains(MicroVms.LABEL));
    }

    static HttpResponse<String> send(final TestCluster cluster, final String function) {
        return Http.invoke(cluster.url(0), function, "{\"text\":\"hello\"}").within(LIMIT).send();
    }

    /**
     * Repeats a call until it has run, since a boot can outlast the time for which a call waits.
     */
    static JsonNode call(final TestCluster cluster, final String function) {
        final AtomicReference<HttpResponse<String>> response = new AtomicReference<>();
        cluster.await(
                LIMIT,
                () ->
                        "a run of "
                                + function
                                + ": "
                                + response.get().body()
                                + "; "
                                + cluster.worker(0).lastLogLine(),
                () -> {
                    response.set(send(cluster, function));
                    return response.get().statusCode() == 200;
                });
        assertEquals(
                List.of(),
                response.get().headers().allValues("X-Amz-Function-Error"),
                response.get().body());
        return parse(response.get().body());
    }
}
