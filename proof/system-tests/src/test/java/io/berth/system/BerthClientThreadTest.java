package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.productionNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A {@link BerthClient} sends, receives and runs callbacks on one thread. */
@Tag("long")
@Timeout(180)
class BerthClientThreadTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    /** Streams that say nothing for 5 s are taken for dead. */
    private static final Duration TOO_LONG = Duration.ofSeconds(7);

    @Test
    void shouldServeCallsAfterACallbackThatTookTooLongOrInterruptedItsThread() throws Exception {
        // With patient timeouts, the client's session would outlast the callback.
        try (TestCluster cluster = TestCluster.of(productionNodes())) {
            cluster.createFunction("brief", Duration.ofSeconds(5));
            call(cluster).get(1, TimeUnit.MINUTES);

            call(cluster).thenRun(BerthClientThreadTest::holdUp).get(1, TimeUnit.MINUTES);
            assertTrue(call(cluster).get(1, TimeUnit.MINUTES));

            call(cluster)
                    .thenRun(() -> Thread.currentThread().interrupt())
                    .get(1, TimeUnit.MINUTES);
            assertTrue(call(cluster).get(1, TimeUnit.MINUTES));
            cluster.assertSound();
        }
    }

    @Test
    void shouldLeaveNothingInTheClusterWhenAClientCloses() throws Exception {
        // Without its goodbye, the cluster would know the client for an hour.
        try (TestCluster cluster =
                TestCluster.of(oneNode().nodeProperty("berth.cell.client.grace", "1h"))) {
            cluster.createFunction("brief", Duration.ofSeconds(5));
            call(cluster).get(1, TimeUnit.MINUTES);
            final int clients = cluster.status().clients();
            try (BerthClient other = BerthClient.connect(cluster.ingress())) {
                other.invoke(TENANT + "/brief", new byte[] {'1'}).get(1, TimeUnit.MINUTES);
                assertEquals(clients + 1, cluster.status().clients());
            }
            cluster.await(
                    "the client to be forgotten", () -> cluster.status().clients() == clients);
        }
    }

    private static CompletableFuture<Boolean> call(final TestCluster cluster) {
        return cluster.invoke("brief", Duration.ofMillis(10), DEADLINE)
                .thenApply(InvocationResult::isOk);
    }

    private static void holdUp() {
        final long startNs = System.nanoTime();
        eventually(
                "the end of a long callback",
                () -> System.nanoTime() - startNs > TOO_LONG.toNanos());
    }
}
