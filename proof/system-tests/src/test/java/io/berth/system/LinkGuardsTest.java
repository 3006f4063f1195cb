package io.berth.system;

import static io.berth.link.DatagramLinks.INGRESS_STREAM_ID;
import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SessionCloseRequestEncoder;
import io.aeron.cluster.codecs.SessionConnectRequestEncoder;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeClientContext;
import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.LinkChoice;
import io.berth.link.Dialer;
import io.berth.link.FrameType;
import io.berth.link.Link;
import io.berth.link.LinkLoop;
import io.berth.link.LinkTls;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.LocalLinks;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import io.berth.testing.Eventually;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.transport.SocketWaiter;
import io.berth.wire.Identity;
import io.berth.wire.SessionCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a real node does with callers that break the rules of links. DatagramLinksTest has each rule
 * alone.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
class LinkGuardsTest {
    private static final int ARCHIVE_STREAM_ID = 10;
    private static final int ARCHIVE_OFFSET = 4;
    private static final int TERM_LENGTH = 64 << 10;

    @TempDir private Path directory;
    private TestCluster cluster;
    private Identity caller;
    private Identity operator;
    private long nonce;

    private void start(final String except) {
        cluster =
                TestCluster.requiringKeys(
                        oneNode().nodeProperty(LinkSettings.EXCEPT, except), LocalLinks::require);
        caller = Identity.loadOrMake(directory.resolve("caller"));
        operator = Identity.loadOrMake(directory.resolve("operator"));
        cluster.berth()
                .ok(
                        "keys add shop "
                                + caller.publicKey()
                                + " --role caller --tenants "
                                + TestCluster.TENANT);
        cluster.berth().ok("keys add ann " + operator.publicKey() + " --role operator");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private RawSession linked(final Identity key) {
        final ClientDriver driver =
                cluster.own(ClientDriver.launch(null, cluster.ingress(), true, error -> {}));
        return cluster.own(
                new RawSession(
                        driver.aeron().context().aeronDirectoryName(), cluster.ingress(), key));
    }

    private void assertWorks(final RawSession session) {
        session.ask(() -> session.clientHello(++nonce, 0, 0, 0), ClientWelcomeDecoder.TEMPLATE_ID);
    }

    private int ingressPort() {
        return Integer.parseInt(cluster.ingress().replaceAll(".*:", ""));
    }

    @Test
    void shouldDropFramesForAnOperatorsStreamAndForTheArchive() throws IOException {
        start("127.0.0.1");
        final RawSession victim = linked(operator);
        assertWorks(victim);
        final ByteBuffer close = closeRequestOf(victim);
        final Intruder intruder = new Intruder();

        intruder.send(ingressPort(), close.duplicate());
        try (DatagramChannel udp = DatagramChannel.open()) {
            udp.send(close, new InetSocketAddress(InetAddress.getLoopbackAddress(), ingressPort()));
        }
        intruder.send(ingressPort() + ARCHIVE_OFFSET, setup(ARCHIVE_STREAM_ID));
        intruder.send(ingressPort(), setup(INGRESS_STREAM_ID));
        intruder.await(() -> intruder.respondingPorts.size() > 1);

        assertEquals(List.of(ingressPort()), intruder.respondingPorts.stream().distinct().toList());
        assertWorks(victim);
    }

    @Test
    void shouldNameItsAuthorityInTheChallengeOfALogin() {
        start("10.0.0.0/8");

        final byte[] nonce = SessionCredentials.nonceOf(linked(operator).challenge);

        assertTrue(LinkChoice.of(cluster.ingress()).tls().maySign(nonce));
        assertFalse(ClusterTls.pinned(new byte[32]).maySign(nonce));
    }

    /** Returns the datagram with which the session itself would next ask to be closed. */
    private static ByteBuffer closeRequestOf(final RawSession victim) {
        final Publication stream = victim.session.ingressPublication();
        final ByteBuffer bytes = ByteBuffer.allocate(2 * DataHeaderFlyweight.HEADER_LENGTH);
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        final int length =
                new SessionCloseRequestEncoder()
                        .wrapAndApplyHeader(
                                buffer,
                                DataHeaderFlyweight.HEADER_LENGTH,
                                new MessageHeaderEncoder())
                        .leadershipTermId(victim.session.leadershipTermId())
                        .clusterSessionId(victim.session.clusterSessionId())
                        .limit();
        new DataHeaderFlyweight(buffer)
                .sessionId(stream.sessionId())
                .streamId(stream.streamId())
                .termId(
                        LogBufferDescriptor.computeTermIdFromPosition(
                                stream.position(),
                                stream.positionBitsToShift(),
                                stream.initialTermId()))
                .termOffset((int) stream.position() % stream.termBufferLength())
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                .frameLength(length);
        return bytes;
    }

    private static ByteBuffer setup(final int streamId) {
        final ByteBuffer bytes = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
        new SetupFlyweight(bytes)
                .sessionId(7)
                .streamId(streamId)
                .termLength(TERM_LENGTH)
                .mtuLength(1_216)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(SetupFlyweight.HEADER_LENGTH);
        return bytes;
    }

    @Test
    void shouldNotRespondAtAnAddressThatTheCallerHasNotClaimed() throws IOException {
        start("127.0.0.1");
        final RawSession session = linked(caller);
        try (DatagramChannel target =
                DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
            final UnsafeBuffer request = new UnsafeBuffer(new byte[256]);
            final int length =
                    new SessionConnectRequestEncoder()
                            .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                            .responseStreamId(102)
                            .version(AeronCluster.Configuration.PROTOCOL_SEMANTIC_VERSION)
                            .responseChannel(
                                    "aeron:udp?endpoint=127.0.0.1:"
                                            + target.socket().getLocalPort())
                            .putEncodedCredentials(new byte[0], 0, 0)
                            .clientInfo("")
                            .limit();

            cluster.await(
                    "room",
                    () -> session.session.ingressPublication().offer(request, 0, length) > 0);
            // A later login has passed all the steps that would lead to a response.
            assertWorks(linked(caller));

            target.configureBlocking(false);
            assertNull(target.receive(ByteBuffer.allocate(64)));
        }
    }

    @Test
    void shouldServeAnExternalDriverAtAListedAddressButNotWithAnOperatorsKey() {
        start("10.0.0.0/8, 127.0.0.1");
        cluster.createFunction("short", Harness.LIMIT);
        final MediaDriver external = cluster.own(RawSession.launchDriver());

        final InvocationResult result = call(through(external, "caller"));

        assertTrue(result.isOk(), result::message);
        assertHas(
                call(through(external, "operator")).message(),
                "an operator's key only over a link");
    }

    private BerthClient through(final MediaDriver external, final String key) {
        return cluster.own(
                BerthClient.connect(
                        new InvokeClientContext()
                                .ingressEndpoints(cluster.ingress())
                                .aeronDirectoryName(external.aeronDirectoryName())
                                .keyFile(directory.resolve(key))));
    }

    private static InvocationResult call(final BerthClient client) {
        return client.invoke(TestCluster.TENANT + "/short", "1".getBytes(UTF_8)).join();
    }

    @Test
    void shouldRefuseAnExternalDriverElsewhereAndLogTheRemedy() {
        start("10.0.0.0/8");
        final MediaDriver external = cluster.own(RawSession.launchDriver());

        final BerthClient client = through(external, "caller");

        cluster.awaitLog(cluster.node(0), "refusing UDP from 127.0.0.1");
        assertFalse(client.isReady());
    }

    /** A link with a valid handshake that sends whatever it likes. */
    private final class Intruder implements Dialer.Owner {
        private final SocketWaiter waiter = cluster.own(SocketWaiter.open());
        private final LinkLoop loop =
                waiter.newLinkLoop(
                        error -> {
                            throw new AssertionError(error);
                        });
        private final List<Integer> respondingPorts = new ArrayList<>();
        private Link link;

        Intruder() {
            new Dialer(
                            loop,
                            new InetSocketAddress(
                                    "127.0.0.1", ingressPort() + LinkSettings.PORT_OFFSET),
                            LinkTls.toNode(ClusterTls.of(List.of("127.0.0.1:" + ingressPort()))),
                            1 << 14,
                            this)
                    .dial();
            await(() -> link != null);
        }

        void send(final int port, final ByteBuffer datagram) {
            link.begin(FrameType.DATAGRAM, 4 + datagram.remaining())
                    .putShort((short) 1)
                    .putShort((short) port)
                    .put(datagram);
        }

        void await(final BooleanSupplier condition) {
            Eventually.await(
                    Harness.LIMIT,
                    () -> "the node",
                    () -> {
                        waiter.await(10_000_000);
                        loop.poll();
                    },
                    condition);
        }

        @Override
        public void onOpened(final Link opened) {
            link = opened;
            link.begin(FrameType.HELLO, 17).put((byte) FrameType.VERSION).putLong(1).putLong(2);
        }

        @Override
        public void onFrame(
                final int type, final DirectBuffer buffer, final int offset, final int length) {
            if (type == FrameType.DATAGRAM) {
                respondingPorts.add(Short.toUnsignedInt(buffer.getShort(offset)));
            }
        }

        @Override
        public void onFailed(final String reason, final boolean isAbsent) {
            throw new AssertionError(reason);
        }
    }
}
