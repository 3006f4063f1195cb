package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.SessionUse;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.ClusterLink;
import io.berth.client.transport.ClusterLinkContext;
import io.berth.client.transport.ClusterLinkHandler;
import io.berth.client.transport.Login;
import io.berth.cluster.SessionLimits;
import io.berth.ops.CheckFailed;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.drill.ClientDrills;
import io.berth.proof.harness.DrillSettings;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.QueryStatusEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cells with many sessions, and with more than they take. */
@Tag("long")
class ManySessionsTest {
    private static final int MAX_SESSIONS = 3;

    @Test
    @Timeout(180)
    void shouldServeEverySessionAgainWhenTheLeaderDies() {
        assertPasses(
                ClientDrills.sessions(List.of(50)), DrillSettings.defaults().withRate(100), null);
    }

    @Test
    @Timeout(120)
    void shouldTellTheReasonToAClientBeyondTheMostSessionsAndLetOperatorsIn() throws Exception {
        final List<BerthClient> clients = new ArrayList<>();
        try (LocalCluster cluster =
                LocalCluster.create(
                        new LocalClusterContext()
                                .nodes(1)
                                .workers(0)
                                .nodeProperty(
                                        "berth.sessions.max", Integer.toString(MAX_SESSIONS)))) {
            cluster.startNodes();
            cluster.awaitLeader(Duration.ofSeconds(60));
            try {
                InvocationResult last = null;
                for (int i = 0; i < MAX_SESSIONS + 1; i++) {
                    final BerthClient client = BerthClient.connect(cluster.ingress());
                    clients.add(client);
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
                        EndReason.TOO_MANY_CLIENTS,
                        last.reason(),
                        "long before the deadline: " + last);
                final List<AdminSession> operators = new ArrayList<>();
                try {
                    operators.add(AdminSession.connect(cluster.ingress()));
                    final SessionUse sessions = operators.get(0).status().sessions();
                    assertEquals(MAX_SESSIONS + 1, sessions.open());
                    assertEquals(MAX_SESSIONS, sessions.hosts().get(0).callers());
                    final CheckFailed refusal =
                            assertThrows(
                                    CheckFailed.class,
                                    () -> {
                                        for (int i = MAX_SESSIONS;
                                                i < new SessionLimits(MAX_SESSIONS).ceiling();
                                                i++) {
                                            operators.add(
                                                    AdminSession.connect(
                                                            cluster.ingress(),
                                                            Duration.ofSeconds(5)));
                                            operators.get(operators.size() - 1).status();
                                        }
                                    });
                    assertTrue(
                            refusal.getMessage().contains("berth.sessions.max"), refusal::toString);
                } finally {
                    CloseHelper.quietCloseAll(operators);
                }
            } finally {
                CloseHelper.quietCloseAll(clients);
            }
        }
    }

    @Test
    @Timeout(120)
    void shouldKeepADoubtedSessionThatRespondsAndReplaceOneThatStaysSilent() {
        try (LocalCluster cluster =
                LocalCluster.create(
                        new LocalClusterContext()
                                .nodes(1)
                                .workers(0)
                                .nodeProperty("berth.sessions.max", "1"))) {
            cluster.startNodes();
            cluster.awaitLeader(Duration.ofSeconds(60));
            // A caller gets no second session here, so only the response can end its doubt.
            try (Peer caller = new Peer(cluster.ingress(), new Login(true, () -> null))) {
                caller.await(() -> caller.connections.size() == 1);
                caller.link.doubt(System.nanoTime());
                caller.await(caller.link::sessionsTaken);
                assertEquals(1, caller.connections.size());

                caller.await(caller::askForStatus);
                caller.await(() -> caller.connections.size() == 2);
                assertEquals(caller.connections.get(0), caller.connections.get(1));
                assertTrue(caller.link.isSettled());
            }
            try (Peer operator = new Peer(cluster.ingress(), Login.ofOperator(() -> null))) {
                operator.await(() -> operator.connections.size() == 1);
                operator.link.doubt(System.nanoTime());
                operator.await(() -> operator.link.sessions() == 2);
                assertNotEquals(operator.connections.get(0), operator.connections.get(1));
            }
        }
    }

    /** Records the id of the session each time that its link reports a connection. */
    private static final class Peer implements ClusterLinkHandler, AutoCloseable {
        private final List<Long> connections = new ArrayList<>();
        private final ClientDriver driver;
        private final ClusterLink link;

        Peer(final String ingress, final Login login) {
            driver = ClientDriver.launch(null, ingress, false, error -> {});
            link =
                    new ClusterLink(
                            new ClusterLinkContext()
                                    .aeron(driver.aeron())
                                    .ingressEndpoints(ingress)
                                    .credentialsSupplier(login),
                            this);
        }

        void await(final BooleanSupplier condition) {
            Fleet.await(
                    Duration.ofSeconds(60),
                    "the link",
                    () -> {
                        link.poll(System.nanoTime());
                        return condition.getAsBoolean();
                    });
        }

        boolean askForStatus() {
            final UnsafeBuffer buffer =
                    new UnsafeBuffer(
                            new byte
                                    [MessageHeaderEncoder.ENCODED_LENGTH
                                            + QueryStatusEncoder.BLOCK_LENGTH]);
            new QueryStatusEncoder()
                    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .correlationId(1);
            return link.offer(buffer, 0, buffer.capacity());
        }

        @Override
        public void onConnected(final long nowNs, final long sessionId, final long term) {
            connections.add(sessionId);
        }

        @Override
        public void onDisconnected(final long nowNs) {}

        @Override
        public void onNewLeader(final long nowNs, final long term) {}

        @Override
        public void onMessage(
                final long nowNs,
                final int templateId,
                final DirectBuffer buffer,
                final int offset,
                final int length) {}

        @Override
        public void close() {
            CloseHelper.quietCloseAll(link, driver);
        }
    }
}
