package io.berth.system;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;

import io.aeron.driver.MediaDriver;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.ClientHelloEncoder;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Stock codecs write their schema's version into each header, which may exceed the feature level.
 */
@Tag("long")
@Tag("concurrent")
class StockPeerTest {
    @Test
    void shouldGetAResponseOrAReasonWithTheCodecsOfALaterSchema() {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final int length =
                new ClientHelloEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .nonceHigh(1)
                        .nonceLow(2)
                        .slotsWanted(1)
                        .limit();
        buffer.putShort(
                MessageHeaderEncoder.versionEncodingOffset(), (short) (FeatureLevel.NEWEST + 1));
        try (TestCluster cluster = TestCluster.of(oneNode());
                MediaDriver driver = RawSession.launchDriver();
                RawSession session = new RawSession(driver, cluster.ingress())) {
            session.offer(buffer, 0, length);
            session.await(ClientWelcomeDecoder.TEMPLATE_ID);

            buffer.putShort(0, (short) (buffer.getShort(0) + Long.BYTES));
            session.offer(buffer, 0, length + Long.BYTES);
            assertHas(
                    session.awaitProblemWith(ClientHelloEncoder.TEMPLATE_ID),
                    "has the layout of schema version",
                    "feature level");

            buffer.putShort(
                    MessageHeaderEncoder.versionEncodingOffset(), (short) FeatureLevel.NEWEST);
            session.offer(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + 1);
            assertHas(session.awaitProblemWith(ClientHelloEncoder.TEMPLATE_ID), "malformed");
        }
    }
}
