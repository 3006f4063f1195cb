package io.berth.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.protocol.ClientSettings;
import io.berth.client.transport.ClusterLinkHandler;
import io.berth.client.transport.LinkChoice;
import io.berth.client.warmup.StandInLink;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.ClientWelcomeEncoder;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.LeaderPulseEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client with standing bookings, whose session a restart of the nodes closes without notice. */
@Timeout(60)
class ClosedSessionTest {
    private Leader leader;
    private InvokeClient client;

    @BeforeEach
    void connect() {
        client =
                InvokeClient.connect(
                        new InvokeClientContext()
                                .ingressEndpoints(StandInLink.INGRESS)
                                .egressAddress(StandInLink.HOST)
                                .settings(
                                        ClientSettings.defaults()
                                                .with(draft -> draft.standingBookings = true))
                                .standIn(
                                        LinkChoice.OFF,
                                        (context, handler) -> leader = new Leader(handler))
                                .listener(outcome -> {}));
        await(() -> client.leaderContact().outageNs() > 0);
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldSeekANewSessionBeforeItRefusesCalls() {
        leader.hasSession = false;
        await(() -> leader.isSought || !client.isReady());
        assertTrue(client.isReady(), "the client gave up on the leader before it sought a session");
    }

    @Test
    void shouldRequestAPulseAsSoonAsANewSessionIsWelcomed() {
        final int before = leader.pulses;
        leader.handler.onDisconnected(client.nanoTime());
        leader.handler.onConnected(client.nanoTime(), 2, 1);
        await(client::isReady);
        assertEquals(before + 1, leader.pulses);
    }

    private void await(final BooleanSupplier condition) {
        assertTrue(client.workUntil(condition, TimeUnit.SECONDS.toNanos(30)));
    }

    private static final class Leader extends StandInLink {
        final ClusterLinkHandler handler;
        boolean hasSession = true;
        boolean isSought;
        int pulses;

        Leader(final ClusterLinkHandler handler) {
            super(handler);
            this.handler = handler;
        }

        @Override
        protected void onMessage(
                final DirectBuffer buffer, final int offset, final MessageHeaderDecoder head) {
            if (head.templateId() == ClientHelloDecoder.TEMPLATE_ID) {
                final ClientHelloDecoder hello =
                        new ClientHelloDecoder().wrapAndApplyHeader(buffer, offset, head);
                respond(
                        new ClientWelcomeEncoder()
                                .wrapAndApplyHeader(out, 0, outHeader)
                                .term(TERM)
                                .egressNumber(nextEgressNumber())
                                .nonceHigh(hello.nonceHigh())
                                .nonceLow(hello.nonceLow())
                                .clientId(ID)
                                .featureLevel(FEATURE_LEVEL));
            } else if (head.templateId() == DemandDecoder.TEMPLATE_ID && hasSession) {
                pulses++;
                respond(
                        new LeaderPulseEncoder()
                                .wrapAndApplyHeader(out, 0, outHeader)
                                .term(TERM)
                                .egressNumber(nextEgressNumber())
                                .outageNs(TimeUnit.MINUTES.toNanos(5)));
            }
        }

        @Override
        protected int pollPeer(final long nowNs) {
            return 0;
        }

        @Override
        public void seek(final long timeNs) {
            isSought = true;
        }
    }
}
