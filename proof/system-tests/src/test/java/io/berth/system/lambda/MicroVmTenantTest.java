package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.WorkerInfo;
import io.berth.isolation.MicroVmGuest;
import io.berth.isolation.MicroVmSettings;
import io.berth.schemas.protocol.WorkerState;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator moves a tenant, whose function is already warm, into micro-VMs. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class MicroVmTenantTest {
    private static final Path GUEST =
            Path.of(System.getProperty("user.home"), ".cache/berth-tests/microvm-python");

    @Test
    void shouldRunTheTenantsFunctionInAGuestOrNotAtAll() throws IOException {
        Guests.assumeHost();
        if (!MicroVmGuest.isBuilt(GUEST)) {
            MicroVmGuest.build(GUEST, List.of("python3"), null, line -> {});
        }
        try (TestCluster cluster = Guests.start(oneNode())) {
            final Berth berth = cluster.berth();
            berth.ok(
                    "functions create app --memory 128 --timeout 2m --code",
                    Guests.FILES.resolve("app.py"));
            assertTrue(Guests.sharesKernel(Guests.call(cluster, "app")));

            final Output required = berth.run("tenants set default --isolation microvm");
            assertTrue(
                    required.code() == 0 && required.err().contains("no active worker"),
                    required::toString);
            final Output lifted =
                    berth.run(
                            "tenants set default --isolation any --key",
                            cluster.directory().resolve("keys/front-end.key"));
            assertTrue(lifted.code() != 0 && lifted.err().contains("operator"), lifted::toString);
            berth.ok("tenants set default --weight 2");
            assertHas(berth.ok("tenants list"), "microvm");
            cluster.await("the end of the warm sandbox", () -> worker(cluster).sandboxes() == 0);
            final String refusal = Guests.send(cluster, "app").body();
            assertHas(refusal, "tenant default requires micro-VMs");

            Guests.restartWorkerWith(cluster, GUEST, 0);
            final JsonNode result = Guests.call(cluster, "app");

            assertFalse(Guests.sharesKernel(result));
            assertEquals("hello", result.get("text").asText());
            assertEquals(128, result.get("memoryMb").asInt());
            final WorkerInfo worker = worker(cluster);
            assertEquals(128 + MicroVmSettings.overheadMb(0), worker.usedMb() / worker.sandboxes());
        }
    }

    /** Uses a new session, because an idle one would expire during a boot. */
    private static WorkerInfo worker(final TestCluster cluster) {
        return cluster.newOperator().listWorkers().stream()
                .filter(worker -> worker.state() == WorkerState.ACTIVE)
                .findFirst()
                .orElseThrow();
    }
}
