package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.productionNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.CallListener;
import io.berth.client.InvokeClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.PayloadSource;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.InvokeRequest;
import io.berth.testing.Eventually;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client whose thread pauses, as in a long garbage collection. */
@Tag("long")
@Timeout(180)
class PausedClientTest {
    private static final String FUNCTION = "brief";
    private static final int CALLS = 150;
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Map<String, Integer> ends = new TreeMap<>();

    @Test
    void shouldHearResultsThatHaveComeBeforeItJudgesDeadlines() {
        try (TestCluster cluster = TestCluster.of(productionNodes())) {
            cluster.createFunction(FUNCTION, Duration.ofSeconds(10));
            try (InvokeClient client =
                    InvokeClient.connect(
                            new InvokeClientContext()
                                    .ingressEndpoints(cluster.ingress())
                                    .listener(new Ends()))) {
                drive(client, "the balancer's answer", client::isReady);
                final long startNs = client.nanoTime();
                final InvokeRequest request =
                        new InvokeRequest()
                                .functionHandle(client.function(TENANT, FUNCTION))
                                .deadlineNs(DEADLINE_NS);
                for (int i = 0; i < CALLS; i++) {
                    client.invoke(request, new Payload());
                }
                drive(
                        client,
                        "every run to begin",
                        () -> cluster.local().sumOfWorkers("berth-worker-begun") == CALLS);

                // The pause: nothing is polled until all runs are over, and all deadlines.
                eventually(
                        "all runs and the deadlines",
                        () ->
                                cluster.local().sumOfWorkers("berth-worker-completed") == CALLS
                                        && client.nanoTime() - startNs > DEADLINE_NS);

                drive(client, "every call to end", () -> client.openCalls() == 0);
                assertEquals(Map.of("RAN NONE", CALLS), ends);
            }
            cluster.assertSound();
        }
    }

    private final class Ends implements CallListener {
        @Override
        public void onCallEnded(final CallOutcome outcome) {
            ends.merge(outcome.end() + " " + outcome.reason(), 1, Integer::sum);
        }
    }

    /** Runs for two seconds. */
    private static final class Payload implements PayloadSource {
        private final DirectBuffer text =
                new UnsafeBuffer("2000000".getBytes(StandardCharsets.US_ASCII));

        @Override
        public DirectBuffer payloadBuffer() {
            return text;
        }

        @Override
        public int payloadOffset() {
            return 0;
        }

        @Override
        public int payloadLength() {
            return text.capacity();
        }
    }

    private static void drive(
            final InvokeClient client, final String what, final BooleanSupplier condition) {
        Eventually.await(LIMIT, () -> what, client::doWork, condition);
    }
}
