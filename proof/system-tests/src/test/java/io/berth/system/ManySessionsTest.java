package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static io.berth.system.TestCluster.oneNode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.SessionUse;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.cluster.SessionLimits;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.proof.drill.ClientDrills;
import io.berth.proof.harness.Harness;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clusters with many sessions, and with more than they take. */
@Tag("long")
class ManySessionsTest {
    private static final int MAX_SESSIONS = 3;

    @Test
    @Timeout(180)
    void shouldServeEverySessionAgainWhenTheLeaderDies() {
        assertPasses(ClientDrills.sessions(List.of(50)), DrillAssert.atRate(100), null);
    }

    @Test
    @Timeout(120)
    void shouldTellTheReasonToAClientBeyondTheMostSessionsAndLetOperatorsIn() throws Exception {
        try (Harness parts = new Harness(step -> {})) {
            // TestCluster would open a session while it starts, which could still count here.
            final LocalCluster cluster =
                    parts.own(
                            LocalCluster.create(
                                    oneNode()
                                            .workers(0)
                                            .nodeProperty(
                                                    "berth.sessions.max",
                                                    Integer.toString(MAX_SESSIONS))));
            cluster.startNodes();
            cluster.awaitLeader(Harness.LIMIT);
            InvocationResult last = null;
            for (int i = 0; i < MAX_SESSIONS + 1; i++) {
                final BerthClient client = parts.own(BerthClient.connect(cluster.ingress()));
                last =
                        client.invoke(
                                        "nobody/knows",
                                        new byte[0],
                                        InvokeOptions.defaults()
                                                .withDeadline(Duration.ofSeconds(60)))
                                .get(60, TimeUnit.SECONDS);
                assertEquals(ClientEnd.NOT_RUN, last.end());
                assertTrue(
                        i == MAX_SESSIONS || last.reason() == EndReason.UNKNOWN_FUNCTION,
                        last::toString);
            }
            assertEquals(
                    EndReason.TOO_MANY_CLIENTS, last.reason(), "long before the deadline: " + last);
            final SessionUse sessions =
                    parts.own(AdminSession.connect(cluster.handle())).status().sessions();
            assertEquals(MAX_SESSIONS + 1, sessions.open());
            assertEquals(MAX_SESSIONS, sessions.hosts().get(0).callers());
            final Failure refusal =
                    assertThrows(
                            Failure.class,
                            () -> {
                                for (int i = MAX_SESSIONS;
                                        i < new SessionLimits(MAX_SESSIONS).ceiling();
                                        i++) {
                                    parts.own(
                                                    AdminSession.connect(
                                                            cluster.handle(),
                                                            Duration.ofSeconds(5)))
                                            .status();
                                }
                            });
            assertTrue(refusal.getMessage().contains("berth.sessions.max"), refusal::toString);
        }
    }
}
