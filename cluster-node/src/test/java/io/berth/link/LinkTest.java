package io.berth.link;

import static io.berth.link.LinkRig.CLUSTER;
import static io.berth.link.LinkRig.DAY;
import static io.berth.link.LinkRig.LONGEST_BODY;
import static io.berth.link.LinkRig.LOOPBACK;
import static io.berth.link.LinkRig.MASTER;
import static io.berth.link.LinkRig.certificate;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.link.LinkRig.End;
import io.berth.link.LinkRig.Frame;
import io.berth.testing.TcpRelay;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.ServerRole;
import io.berth.tls.WarmUpCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One link over real sockets: its handshake, its bounds and its replacement. */
class LinkTest {
    private static final LinkTls TO_W1 = LinkTls.toWorker(CLUSTER, "w1");
    private static final long LIMIT_NS = Duration.ofSeconds(6).toNanos();

    private final LinkRig rig = new LinkRig();
    private final LinkLoop server = rig.newLoop();
    private final List<End> accepted = new ArrayList<>();
    private volatile IssuedCertificate shown = certificate(MASTER, ServerRole.WORKER, DAY, "w1");
    private LinkListener listener;

    @BeforeEach
    void start() throws IOException {
        listener = listen(LinkTls.ofWorker(() -> shown));
    }

    private LinkListener listen(final LinkTls tls) throws IOException {
        return rig.own(
                new LinkListener(
                        new InetSocketAddress(LOOPBACK, 0),
                        server,
                        tls,
                        LONGEST_BODY,
                        link -> {
                            final End end = new End();
                            end.link = link;
                            link.handler(end);
                            accepted.add(end);
                        }));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private End connect(final int port) {
        return connect(port, TO_W1);
    }

    private End connect(final int port, final LinkTls tls) {
        final int before = accepted.size();
        final End client = rig.dial(port, tls);
        rig.await("the link", () -> client.link != null && accepted.size() > before);
        // The last bytes of the handshake must not arrive later, and pass for a response.
        assertCarries(accepted.get(before), client);
        client.frames.clear();
        return client;
    }

    private static boolean send(final End from, final byte[] body) {
        return from.link.send(FrameType.MESSAGE, new UnsafeBuffer(body), 0, body.length);
    }

    private void assertCarries(final End from, final End to) {
        final int before = to.frames.size();
        assertTrue(send(from, new byte[] {7}));
        rig.await("the frame", () -> to.frames.size() > before);
    }

    private String refusalOf(final LinkTls tls) {
        final End client = rig.dial(listener.port(), tls);
        rig.await("the refusal", () -> !client.failures.isEmpty());
        assertNull(client.link);
        return client.failures.get(0);
    }

    @Test
    void shouldDeliverFramesOfAnyLengthInOrderAndThenFreeItsBuffers() {
        final End client = connect(listener.port());
        final Random random = new Random(1);
        final List<byte[]> bodies = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            final byte[] body =
                    new byte[i == 0 ? LONGEST_BODY : random.nextInt(1 << random.nextInt(17))];
            random.nextBytes(body);
            bodies.add(body);
            rig.await("room", () -> send(client, body));
        }
        rig.await("all frames", () -> accepted.get(0).frames.size() == bodies.size());
        rig.pass(Duration.ofSeconds(1));

        for (int i = 0; i < bodies.size(); i++) {
            assertArrayEquals(bodies.get(i), accepted.get(0).frames.get(i).body());
        }
        assertEquals(0, client.link.capacity() + accepted.get(0).link.capacity());
    }

    @Test
    void shouldHoldAFrameUntilTheNextOneOrItsDeadline() {
        final End client = connect(listener.port());
        final LinkLoop loop = rig.loops.get(1);
        final List<Frame> received = accepted.get(0).frames;
        final UnsafeBuffer body = new UnsafeBuffer(new byte[1]);

        client.link.hold(FrameType.MESSAGE, body, 0, 1);
        assertEquals(LinkLoop.HOLD_NS, loop.flushHeld(Long.MAX_VALUE));
        assertCarries(accepted.get(0), client);
        assertEquals(List.of(), received);
        send(client, new byte[2]);
        rig.await("both frames", () -> received.size() == 2);
        assertEquals(Long.MAX_VALUE, loop.flushHeld(Long.MAX_VALUE));

        assertCarries(accepted.get(0), client);
        client.link.hold(FrameType.MESSAGE, body, 0, 1);
        rig.pass(Duration.ofSeconds(1));
        loop.flushHeld(Long.MAX_VALUE);
        rig.await("the held frame", () -> received.size() == 3);
        assertFalse(client.link.isUnanswered());
    }

    @Test
    void shouldServeANodeFirstAndOnlySomeOfManyCallersInOnePoll() throws IOException {
        final IssuedCertificate ofNode = certificate(MASTER, ServerRole.NODE, DAY);
        final int port = listen(LinkTls.ofNode(() -> ofNode)).port();
        final List<End> peers = new ArrayList<>();
        for (int i = 0; i < 2 * LinkLoop.MAX_LINKS_PER_POLL; i++) {
            peers.add(connect(port, LinkTls.toNode(CLUSTER)));
        }
        peers.add(connect(port, LinkTls.betweenNodes(() -> ofNode)));
        rig.loops.remove(server);
        for (final End peer : peers) {
            send(peer, new byte[1]);
            rig.turn();
        }

        assertEquals(LinkLoop.MAX_LINKS_PER_POLL, server.poll());
        assertEquals(1, accepted.get(peers.size() - 1).frames.size());
        assertTrue(server.hasWork());
    }

    @Test
    void shouldNotHurryToAPeerWhoseProcessHasEnded() {
        final End client = connect(listener.port());
        listener.close();
        accepted.get(0).link.close("its process has ended");
        rig.await("the end of the link", () -> client.failures.size() == 1);
        final long beforeNs = System.nanoTime();
        for (final int failures : List.of(2, 3)) {
            client.dialer.dial();
            rig.await("a refusal", () -> client.failures.size() == failures);
        }

        assertTrue(System.nanoTime() - beforeNs >= Duration.ofMillis(700).toNanos());
    }

    @Test
    void shouldCloseALinkWhoseFrameIsTooLong() {
        send(connect(listener.port()), new byte[LONGEST_BODY + 1]);

        rig.await("the close", () -> !accepted.get(0).failures.isEmpty());
        assertEquals(List.of("it sent a frame that is too long"), accepted.get(0).failures);
        assertEquals(List.of(), accepted.get(0).frames);
    }

    @Test
    void shouldBoundALinkWhosePeerStopsReadingAndServeTheOthers() {
        final End deaf = connect(listener.port());
        final LinkLoop stopped = rig.loops.remove(rig.loops.size() - 1);
        final End other = connect(listener.port());
        final End toDeaf = accepted.get(0);
        int sent = 0;
        while (send(toDeaf, new byte[10_000])) {
            sent++;
        }

        assertTrue(toDeaf.link.capacity() < 400_000, toDeaf.link.capacity() + " bytes");
        assertCarries(accepted.get(1), other);
        rig.loops.add(stopped);
        final int expected = sent;
        rig.await("the backlog", () -> deaf.frames.size() == expected);

        rig.loops.remove(stopped);
        rig.await("a full link", () -> !send(toDeaf, new byte[LONGEST_BODY]));
        rig.await(
                "the close",
                () -> {
                    send(toDeaf, new byte[LONGEST_BODY]);
                    rig.pass(Duration.ofSeconds(1));
                    return !toDeaf.link.isOpen();
                });
        rig.turn();
        assertEquals(List.of("it has stopped reading"), toDeaf.failures);
    }

    @Test
    void shouldRefuseAnotherWorkerRoleOrAuthorityAndAnExpiredCertificate() {
        assertHas(refusalOf(LinkTls.toWorker(CLUSTER, "w2")), "not that of the worker w2");
        assertHas(refusalOf(LinkTls.toNode(CLUSTER)), "not that of a node");
        shown = certificate(MASTER, ServerRole.WORKER, DAY);
        assertHas(refusalOf(TO_W1), "not that of the worker w1");
        shown = certificate(MASTER, ServerRole.FRONT_END, DAY, "w1");
        assertHas(refusalOf(TO_W1), "not that of a worker");
        shown = certificate(LinkRig.newMasterKey(), ServerRole.WORKER, DAY, "w1");
        assertHas(refusalOf(TO_W1), "another CA");
        shown = certificate(MASTER, ServerRole.WORKER, Duration.ofHours(-1), "w1");
        assertHas(refusalOf(TO_W1), "has expired");
        shown = null;
        refusalOf(TO_W1);
    }

    @Test
    void shouldTrustTheCertificateOfAWarmUpOnlyInThatWarmUp() throws IOException {
        shown = WarmUpCertificate.of("w1");
        final End client =
                rig.dial(
                        listener.port(),
                        LinkTls.toWorker(
                                ClusterTls.pinned(ClusterTls.fingerprint(shown.own())), "w1"));

        rig.await("the link", () -> client.link != null);
        assertHas(refusalOf(TO_W1), "another CA");
    }

    @Test
    void shouldReplaceASilentLink() throws IOException {
        final TcpRelay relay = rig.own(new TcpRelay(listener.port()));
        final End client = connect(relay.port());
        rig.loops.get(1).onTick(() -> client.dialer.tick(Long.MAX_VALUE, LIMIT_NS));
        relay.silence();
        send(client, new byte[1]);

        rig.pass(Duration.ofMillis(2_500));

        rig.await("a new link", () -> client.opened == 2 && accepted.size() == 2);
        assertCarries(client, accepted.get(1));
        assertEquals(List.of(), client.failures);
    }

    @Test
    void shouldKeepTheLinkOfAPeerThatOnlyHasNothingToSay() {
        final End client = connect(listener.port());
        rig.loops.get(1).onTick(() -> client.dialer.tick(Long.MAX_VALUE, LIMIT_NS));
        assertCarries(client, accepted.get(0));

        rig.pass(Duration.ofMillis(1_500));
        rig.await("the response to the test", () -> !client.link.isUnanswered());
        rig.pass(Duration.ofMinutes(1));

        assertEquals(1, client.opened);
        assertTrue(
                client.link.silentNs() >= Duration.ofMinutes(1).toNanos(),
                "an idle link carries nothing");
    }

    @Test
    void shouldGiveUpALinkWhosePeerHasVanished() throws IOException {
        final TcpRelay relay = rig.own(new TcpRelay(listener.port()));
        final End client = connect(relay.port());
        rig.loops.get(1).onTick(() -> client.dialer.tick(Long.MAX_VALUE, LIMIT_NS));
        relay.silence();
        listener.close();
        send(client, new byte[1]);

        rig.pass(Duration.ofMillis(5_500));
        assertTrue(client.link.isOpen());
        rig.pass(Duration.ofSeconds(1));

        assertFalse(client.link.isOpen());
    }

    @Test
    void shouldAdmitAPeerWhileAnotherAddressHoldsEveryHandshake() throws IOException {
        final List<Socket> idle = new ArrayList<>();
        for (int i = 0; i < LinkListener.MAX_PENDING; i++) {
            idle.add(
                    rig.own(
                            new Socket(
                                    LOOPBACK,
                                    listener.port(),
                                    InetAddress.getByName("127.0.0.2"),
                                    0)));
        }

        assertCarries(connect(listener.port()), accepted.get(0));

        // The limit of ten seconds on a handshake would close it too.
        idle.get(0).setSoTimeout(3_000);
        assertEquals(-1, idle.get(0).getInputStream().read());
    }

    @Test
    void shouldOutliveAClientThatSpeaksAnotherProtocolAndThenFreeItsPort() throws IOException {
        try (Socket socket = new Socket(LOOPBACK, listener.port())) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
            assertTrue(socket.getInputStream().readAllBytes().length < 100);
        }
        assertCarries(connect(listener.port()), accepted.get(0));

        listener.close();

        new ServerSocket(listener.port(), 1, LOOPBACK).close();
    }
}
