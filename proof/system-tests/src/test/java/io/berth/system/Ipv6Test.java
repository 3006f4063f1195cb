package io.berth.system;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.InvocationResult;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.ProcessPlaces;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("long")
@Tag("concurrent")
class Ipv6Test {
    @Test
    void shouldServeOnIpv6UnderTheAddressesThatTheClusterNames() {
        final LocalClusterContext context =
                oneNode().places(new Loopback()).workerProperty("berth.worker.bind", "[::]");
        try (TestCluster cluster = TestCluster.of(context)) {
            final String ingress = cluster.ingress();
            assertHas(ingress, "[::1]:");
            cluster.createFunction("there", Duration.ofSeconds(5));

            final InvocationResult result =
                    cluster.invoke("there", Duration.ZERO, Duration.ofSeconds(20)).join();

            assertTrue(result.isOk(), result::message);
            assertHas(BERTH.ok("functions list --ingress", ingress), "there");
        }
    }

    private static final class Loopback implements ProcessPlaces {
        @Override
        public String host(final String process) {
            return "[::1]";
        }

        @Override
        public List<String> launcher(final String process) {
            return List.of();
        }
    }
}
