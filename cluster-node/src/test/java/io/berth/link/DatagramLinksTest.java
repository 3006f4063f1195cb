package io.berth.link;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_ERR;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_NAK;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SETUP;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SM;
import static io.berth.link.DatagramLinks.INGRESS_STREAM_ID;
import static io.berth.link.LinkRig.CLUSTER;
import static io.berth.link.LinkRig.DAY;
import static io.berth.link.LinkRig.LOOPBACK;
import static io.berth.link.LinkRig.MASTER;
import static io.berth.link.LinkRig.certificate;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.authority.Issuer;
import io.berth.authority.RotationPhase;
import io.berth.config.AddressList;
import io.berth.config.KnownNodes;
import io.berth.link.LinkRig.End;
import io.berth.link.LinkedSender.Outcome;
import io.berth.testing.TcpRelay;
import io.berth.tls.CertificateMarks;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.LinkSettings;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsSettings.Mode;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The invariants of links to nodes (docs/internals/protocol/links.md), against callers that break
 * the rules.
 */
class DatagramLinksTest {
    private static final IssuedCertificate OF_NODE = certificate(MASTER, ServerRole.NODE, DAY);
    private static final InetSocketAddress EXCEPTED = new InetSocketAddress("10.0.5.7", 4_000);
    private static final InetSocketAddress STRANGER = new InetSocketAddress("10.0.6.7", 4_000);
    private static final LinkSettings STRICT =
            new LinkSettings(Mode.REQUIRED, AddressList.parse("10.0.5.0/24"));
    private static final InetSocketAddress RESPONSES = new InetSocketAddress("192.168.7.2", 40_000);
    private static final int RESPONSE_STREAM = 1 << 20;
    private static final int ARCHIVE_STREAM = 10;
    private static final long TIMEOUT_NS = Duration.ofSeconds(2).toNanos();
    private static final int MAX_PEERS = 6;

    private final LinkRig rig = new LinkRig();
    private final FreePorts free = new FreePorts();
    private final List<Member> members = List.of(new Member(), new Member());
    private final Member node = members.get(0);
    private final List<String> log = new ArrayList<>();
    private final List<Claim> sessions = new ArrayList<>();
    private final List<List<String>> lists = members.stream().map(Member::endpoints).toList();
    private long lastId;

    /** A node with two ports, which records the session IDs of what reaches them. */
    private final class Member {
        private final InetSocketAddress ingress = new InetSocketAddress(LOOPBACK, free.nextRun(6));
        private final InetSocketAddress archive =
                new InetSocketAddress(LOOPBACK, ingress.getPort() + 4);
        private final List<Integer> atIngress = new ArrayList<>();
        private final List<Integer> atArchive = new ArrayList<>();
        private volatile IssuedCertificate own = OF_NODE;
        private DatagramLinks links;
        private LinkedPort ingressPort;
        private LinkedPort archivePort;

        List<String> endpoints() {
            return List.of("127.0.0.1:" + ingress.getPort(), "127.0.0.1:" + archive.getPort());
        }

        Member start(final LinkSettings settings) throws IOException {
            links =
                    rig.own(
                            DatagramLinks.ofNode(
                                    rig.newLoop(),
                                    settings,
                                    new DatagramLinks.Node(
                                            endpoints().get(0),
                                            () -> lists,
                                            () -> own,
                                            true,
                                            MAX_PEERS,
                                            visitor ->
                                                    sessions.forEach(
                                                            one ->
                                                                    visitor.accept(
                                                                            one.address(),
                                                                            one.streamId()))),
                                    log::add));
            ingressPort = links.openPort(ingress, false, TIMEOUT_NS, recording(atIngress));
            archivePort = links.openPort(archive, false, TIMEOUT_NS, recording(atArchive));
            return this;
        }
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private static DatagramLinks.Receiver recording(final List<Integer> sessionIds) {
        return (datagram, length, source) ->
                sessionIds.add((int) (Datagrams.streamOf(datagram.byteBuffer()) >> Integer.SIZE));
    }

    private static ByteBuffer datagram(final int type, final int sessionId, final int streamId) {
        final int at = Datagrams.isForReceiver(type) ? 12 : 8;
        return ByteBuffer.allocate(40)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort(6, (short) type)
                .putInt(at, sessionId)
                .putInt(at + 4, streamId);
    }

    private static ByteBuffer ingress(final int sessionId) {
        return datagram(HDR_TYPE_DATA, sessionId, INGRESS_STREAM_ID);
    }

    private static boolean admitsUdp(
            final LinkedPort port, final int sessionId, final InetSocketAddress source) {
        return port.admitsUdp(ingress(sessionId).position(40), source);
    }

    private End caller() {
        return introduced(LinkTls.toNode(CLUSTER), ++lastId);
    }

    private End introduced(final LinkTls tls, final long id) {
        final End end = rig.dial(node.ingress.getPort() + LinkSettings.PORT_OFFSET, tls);
        rig.await("the link", () -> end.link != null);
        end.link.begin(FrameType.HELLO, 17).put((byte) FrameType.VERSION).putLong(id).putLong(0);
        rig.await("the response", () -> !end.frames.isEmpty() || !end.failures.isEmpty());
        end.frames.clear();
        return end;
    }

    private static void send(
            final End from, final int sourcePort, final int port, final ByteBuffer datagram) {
        from.link
                .begin(FrameType.DATAGRAM, 4 + datagram.remaining())
                .putShort((short) sourcePort)
                .putShort((short) port)
                .put(datagram);
    }

    /** Returns once the node has handled all that the link has sent, or has closed it. */
    private void settle(final End end) {
        end.link.begin(FrameType.PING, 0);
        rig.await("the node to catch up", () -> !end.link.isUnanswered() || !end.link.isOpen());
    }

    private void sendToIngress(final End from, final int sessionId) {
        send(from, 1, node.ingress.getPort(), ingress(sessionId));
        settle(from);
    }

    private End claiming(final Claim claim) {
        final End end = caller();
        claim.send(end.link, FrameType.CLAIM);
        settle(end);
        return end;
    }

    private DatagramLinks client(final LinkSettings settings) {
        return rig.own(
                DatagramLinks.ofClient(
                        rig.newLoop(),
                        settings,
                        CLUSTER,
                        KnownNodes.of(node.endpoints().get(0)),
                        log::add));
    }

    @Test
    void shouldCarryAStreamBetweenNodesAndItsResponsesBack() throws IOException {
        node.start(STRICT);
        final List<Integer> responses = new ArrayList<>();
        final LinkedSender sender =
                members.get(1)
                        .start(STRICT)
                        .links
                        .openSender(List.of(node.archive), recording(responses));

        rig.await(
                "the stream",
                () ->
                        sender.send(datagram(HDR_TYPE_DATA, 5, ARCHIVE_STREAM), node.archive)
                                        == Outcome.TAKEN
                                && !node.atArchive.isEmpty());
        assertTrue(node.archivePort.respond(datagram(HDR_TYPE_SM, 5, ARCHIVE_STREAM), STRANGER));

        rig.await("the response", () -> responses.equals(List.of(5)));
    }

    @Test
    void shouldUseBothLinksBetweenTwoNodesInTurns() throws IOException {
        node.start(STRICT);
        final DatagramLinks other = members.get(1).start(STRICT).links;
        final LinkedSender sender =
                other.openSender(List.of(node.archive), recording(new ArrayList<>()));
        final Set<LinkPeer> carriers = new HashSet<>();

        rig.await(
                "both links",
                () -> {
                    sender.send(datagram(HDR_TYPE_DATA, 5, ARCHIVE_STREAM), node.archive);
                    Optional.ofNullable(node.archivePort.ownerOf(5, ARCHIVE_STREAM))
                            .ifPresent(carriers::add);
                    return carriers.size() == 2;
                });
    }

    @Test
    void shouldLetOnlyANodeReachARaftPort() throws IOException {
        node.start(STRICT);
        final End caller = caller();

        send(caller, 1, node.archive.getPort(), datagram(HDR_TYPE_SETUP, 5, ARCHIVE_STREAM));
        send(caller, 1, node.archive.getPort(), datagram(HDR_TYPE_DATA, 5, ARCHIVE_STREAM));
        sendToIngress(caller, 6);

        assertEquals(List.of(), node.atArchive);
        assertEquals(List.of(6), node.atIngress);
        assertFalse(admitsUdp(node.archivePort, 7, EXCEPTED));
    }

    @Test
    void shouldRefuseACertificateOfAnotherRoleOrAuthorityOrThatHasExpired() throws IOException {
        node.start(STRICT);
        final IssuedCertificate foreign = certificate(LinkRig.newMasterKey(), ServerRole.NODE, DAY);
        final IssuedCertificate worker = certificate(MASTER, ServerRole.WORKER, DAY, "w1");
        final IssuedCertificate expired =
                certificate(MASTER, ServerRole.NODE, Duration.ofHours(-1));
        final End rightful = introduced(LinkTls.betweenNodes(() -> OF_NODE), ++lastId);

        for (final IssuedCertificate wrong : List.of(foreign, worker, expired)) {
            final End end =
                    rig.dial(
                            node.ingress.getPort() + LinkSettings.PORT_OFFSET,
                            LinkTls.betweenNodes(() -> wrong));
            rig.await("the refusal", () -> !end.failures.isEmpty());
        }
        send(rightful, 1, node.archive.getPort(), datagram(HDR_TYPE_DATA, 5, ARCHIVE_STREAM));
        settle(rightful);

        assertEquals(List.of(5), node.atArchive);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCloseTheLinkOfAReplacedNodeOrOfTheFormerAuthority(final boolean isRotated)
            throws IOException {
        node.start(STRICT);
        final String holder = CertificateMarks.idOf("a replaced node's key");
        final IssuedCertificate former =
                Issuer.forNode(MASTER, new CertificateMarks(holder, false, Set.of()), DAY);
        final Link replaced = introduced(LinkTls.betweenNodes(() -> former), ++lastId).link;
        final End caller = caller();
        node.own =
                isRotated
                        ? Issuer.forNode(
                                MASTER.advance(RotationPhase.CA_ANNOUNCED)
                                        .advance(RotationPhase.CA_SWITCHED)
                                        .advance(RotationPhase.STEADY),
                                DAY)
                        : Issuer.forNode(
                                MASTER, new CertificateMarks("", false, Set.of(holder)), DAY);
        rig.pass(Duration.ofSeconds(2));
        rig.await("the close", () -> !replaced.isOpen());

        settle(caller);
        assertTrue(caller.link.isOpen());
    }

    @Test
    void shouldKeepAStreamToTheProcessThatOpenedIt() throws IOException {
        node.start(STRICT);
        final End operator = caller();
        final long operatorsId = lastId;
        final End intruder = caller();
        sendToIngress(operator, 5);

        sendToIngress(intruder, 5);
        assertFalse(admitsUdp(node.ingressPort, 5, EXCEPTED));
        assertEquals(List.of(5), node.atIngress);
        node.ingressPort.respond(datagram(HDR_TYPE_SM, 5, INGRESS_STREAM_ID), STRANGER);
        rig.await("the owner's response", () -> operator.frames.size() == 1);
        assertEquals(List.of(), intruder.frames);

        sendToIngress(introduced(LinkTls.toNode(CLUSTER), operatorsId), 5);
        assertEquals(List.of(5, 5), node.atIngress, "its next link continues the stream");
    }

    @Test
    void shouldRememberAnOwnerLongerThanTheDriverRemembersTheStream() throws IOException {
        node.start(STRICT);
        final End intruder = caller();
        sendToIngress(caller(), 5);

        rig.pass(Duration.ofSeconds(3));
        sendToIngress(intruder, 5);
        assertEquals(List.of(5), node.atIngress);
        rig.pass(Duration.ofSeconds(2));
        sendToIngress(intruder, 5);

        assertEquals(List.of(5, 5), node.atIngress);
    }

    @Test
    void shouldKeepALinkFromTheStreamOfAnExceptedPeer() throws IOException {
        node.start(STRICT);
        assertTrue(admitsUdp(node.ingressPort, 5, EXCEPTED));

        sendToIngress(caller(), 5);

        assertEquals(List.of(), node.atIngress);
        assertFalse(
                node.ingressPort.respond(datagram(HDR_TYPE_SM, 5, INGRESS_STREAM_ID), EXCEPTED));
    }

    @ParameterizedTest
    @ValueSource(ints = {HDR_TYPE_SM, HDR_TYPE_NAK, HDR_TYPE_ERR})
    void shouldLetOnlyTheReceiverControlAStream(final int type) throws IOException {
        node.start(STRICT);
        final End operator = claiming(new Claim(RESPONSES, RESPONSE_STREAM));
        final End intruder = claiming(new Claim(RESPONSES, RESPONSE_STREAM + 1));
        final List<Integer> controls = new ArrayList<>();
        final LinkedSender responses =
                node.links.openSender(List.of(RESPONSES), recording(controls));
        final LinkedSender raft =
                node.links.openSender(List.of(members.get(1).archive), recording(controls));

        send(intruder, RESPONSES.getPort(), responses.port, datagram(type, 1, RESPONSE_STREAM));
        send(
                intruder,
                members.get(1).archive.getPort(),
                raft.port,
                datagram(type, 2, ARCHIVE_STREAM));
        settle(intruder);
        send(operator, RESPONSES.getPort(), responses.port, datagram(type, 3, RESPONSE_STREAM));
        settle(operator);

        assertEquals(List.of(3), controls);
        assertFalse(
                responses.admitsUdp(datagram(type, 3, RESPONSE_STREAM).position(40), RESPONSES));
    }

    @Test
    void shouldSendResponsesOnlyToTheProcessThatClaimedThemFirst() throws IOException {
        node.start(STRICT);
        final End operator = claiming(new Claim(RESPONSES, RESPONSE_STREAM));
        final End intruder = claiming(new Claim(RESPONSES, RESPONSE_STREAM));
        new Claim(RESPONSES, RESPONSE_STREAM).send(intruder.link, FrameType.RELEASE);
        final End neighbour = claiming(new Claim(RESPONSES, RESPONSE_STREAM + 1));
        final LinkedSender sender =
                node.links.openSender(List.of(RESPONSES), recording(new ArrayList<>()));

        sender.send(datagram(HDR_TYPE_DATA, 1, RESPONSE_STREAM), RESPONSES);
        List.of(operator, intruder, neighbour).forEach(this::settle);

        assertEquals(
                List.of(1, 0, 0),
                List.of(operator.frames.size(), intruder.frames.size(), neighbour.frames.size()));
    }

    @Test
    void shouldLetACallerNameOnlyItsOwnClaimForResponses() throws IOException {
        node.start(STRICT);
        claiming(new Claim(RESPONSES, RESPONSE_STREAM));
        final End caller = claiming(new Claim(RESPONSES, RESPONSE_STREAM + 1));
        new Claim(node.archive, RESPONSE_STREAM + 2).send(caller.link, FrameType.CLAIM);
        sendToIngress(caller, 5);
        admitsUdp(node.ingressPort, 6, EXCEPTED);

        assertTrue(node.links.mayRespondAt(5, RESPONSES, RESPONSE_STREAM + 1));
        assertTrue(node.links.mayRespondAt(6, EXCEPTED, 102));
        assertFalse(node.links.mayRespondAt(5, EXCEPTED, 102));
        for (final int sessionId : new int[] {5, 6}) {
            assertFalse(node.links.mayRespondAt(sessionId, RESPONSES, RESPONSE_STREAM));
            assertFalse(node.links.mayRespondAt(sessionId, node.archive, ARCHIVE_STREAM));
            assertFalse(node.links.mayRespondAt(sessionId, node.archive, RESPONSE_STREAM + 2));
            assertFalse(node.links.mayRespondAt(sessionId, null, RESPONSE_STREAM + 1));
        }
    }

    @Test
    void shouldCloseALinkThatClaimsTooMuchOrAPortOfANode() throws IOException {
        node.start(STRICT);
        final End greedy = caller();
        IntStream.range(0, AcceptedPeers.MAX_CLAIMS)
                .forEach(
                        i ->
                                new Claim(RESPONSES, RESPONSE_STREAM + i)
                                        .send(greedy.link, FrameType.CLAIM));
        settle(greedy);
        assertTrue(greedy.link.isOpen());

        new Claim(RESPONSES, RESPONSE_STREAM - 1).send(greedy.link, FrameType.CLAIM);
        settle(greedy);

        assertFalse(greedy.link.isOpen());
        assertFalse(claiming(new Claim(RESPONSES, Claim.ALL_STREAMS)).link.isOpen());
        assertNull(node.links.routeTo(RESPONSES, 20));
    }

    @Test
    void shouldBoundTheStreamsOfACallerAndTheirMemory() throws IOException {
        node.start(STRICT);
        final End caller = caller();

        send(
                caller,
                1,
                node.ingress.getPort(),
                datagram(HDR_TYPE_SETUP, -1, INGRESS_STREAM_ID).putInt(28, 1 << 30));
        IntStream.rangeClosed(0, LinkedPort.MAX_STREAMS_OF_CALLER)
                .forEach(id -> send(caller, 1, node.ingress.getPort(), ingress(id)));
        settle(caller);

        assertEquals(
                IntStream.range(0, LinkedPort.MAX_STREAMS_OF_CALLER).boxed().toList(),
                node.atIngress);
    }

    @Test
    void shouldDropTheOldestLinkWithoutASessionAtItsLimit() throws IOException {
        node.start(STRICT);
        sessions.add(new Claim(RESPONSES, RESPONSE_STREAM));
        final End loggedIn = claiming(sessions.get(0));

        final List<End> others = IntStream.range(0, MAX_PEERS).mapToObj(i -> caller()).toList();

        rig.await("the oldest to close", () -> !others.get(0).link.isOpen());
        settle(loggedIn);
        assertTrue(loggedIn.link.isOpen());
        assertTrue(others.get(MAX_PEERS - 1).link.isOpen());
    }

    @Test
    void shouldCloseALinkThatDoesNotBeginWithHello() throws IOException {
        node.start(STRICT);
        final End end =
                rig.dial(
                        node.ingress.getPort() + LinkSettings.PORT_OFFSET, LinkTls.toNode(CLUSTER));
        rig.await("the link", () -> end.link != null);

        sendToIngress(end, 5);

        rig.await("the close", () -> !end.link.isOpen());
        assertEquals(List.of(), node.atIngress);
    }

    @Test
    void shouldRefuseUdpExceptFromListedAddressesAndNameTheRemedy() throws IOException {
        node.start(STRICT);
        final LinkedSender sender = node.links.openSender(List.of(), recording(new ArrayList<>()));

        assertFalse(admitsUdp(node.ingressPort, 5, STRANGER));
        assertEquals(List.of(), log);
        rig.pass(Duration.ofSeconds(2));
        assertFalse(admitsUdp(node.ingressPort, 5, STRANGER));

        assertHas(log.get(0), "refusing UDP from 10.0.6.7", "berth.links.except");
        assertEquals(Outcome.TAKEN, sender.send(datagram(HDR_TYPE_DATA, 1, 102), STRANGER));
        assertEquals(Outcome.UDP, sender.send(datagram(HDR_TYPE_DATA, 1, 102), EXCEPTED));
    }

    @Test
    void shouldNotFallBackToUdpForANodeOrAClaimAtAnExceptedAddress() throws IOException {
        node.start(new LinkSettings(Mode.REQUIRED, AddressList.parse("127.0.0.1, 192.168.7.2")));
        final LinkedSender sender = node.links.openSender(List.of(), recording(new ArrayList<>()));
        claiming(new Claim(RESPONSES, RESPONSE_STREAM)).dialer.close();
        rig.await("the close", () -> node.links.routeTo(RESPONSES, RESPONSE_STREAM).link() == null);

        assertEquals(
                Outcome.TAKEN, sender.send(datagram(HDR_TYPE_DATA, 1, RESPONSE_STREAM), RESPONSES));
        assertEquals(
                Outcome.TAKEN,
                sender.send(datagram(HDR_TYPE_DATA, 1, ARCHIVE_STREAM), members.get(1).archive));
    }

    @Test
    void shouldMoveAStreamFromUdpToAnOptionalLinkButNotBack() throws IOException {
        final LinkedSender sender =
                client(LinkSettings.OPTIONAL)
                        .openSender(List.of(node.ingress), recording(new ArrayList<>()));
        assertEquals(Outcome.UDP, sender.send(ingress(5), node.ingress));
        node.start(LinkSettings.OPTIONAL);
        assertTrue(admitsUdp(node.ingressPort, 5, STRANGER));

        rig.await(
                "the link",
                () ->
                        sender.send(ingress(5), node.ingress) == Outcome.TAKEN
                                && !node.atIngress.isEmpty());

        assertFalse(admitsUdp(node.ingressPort, 5, STRANGER));
        assertTrue(node.ingressPort.respond(datagram(HDR_TYPE_SM, 5, INGRESS_STREAM_ID), STRANGER));
    }

    @Test
    void shouldMakeAClientFollowTheModeTheExceptionsAndTheNodesThatANodeAnnounces()
            throws IOException {
        node.start(STRICT);
        final Member unknown = members.get(1).start(STRICT);
        final DatagramLinks client = client(LinkSettings.OPTIONAL);
        final LinkedPort responses =
                client.openPort(RESPONSES, true, TIMEOUT_NS, recording(new ArrayList<>()));
        responses.onSubscribed(RESPONSE_STREAM);

        rig.await(
                "the claim at a node that the client was not given",
                () -> unknown.links.routeTo(RESPONSES, RESPONSE_STREAM) != null);

        assertTrue(client.udp().allows(EXCEPTED.getAddress()));
        assertFalse(client.udp().allows(STRANGER.getAddress()));
        assertFalse(admitsUdp(responses, 5, EXCEPTED));
        responses.close();
        rig.await("the release", () -> unknown.links.routeTo(RESPONSES, RESPONSE_STREAM) == null);
    }

    @Test
    void shouldKeepOneLinkToANodeThatHasTwoAddresses() throws IOException {
        node.start(STRICT);
        final InetSocketAddress forwarded =
                new InetSocketAddress(
                        LOOPBACK,
                        rig.own(new TcpRelay(node.ingress.getPort() + LinkSettings.PORT_OFFSET))
                                        .port()
                                - LinkSettings.PORT_OFFSET);
        final DatagramLinks client =
                rig.own(
                        DatagramLinks.ofClient(
                                rig.newLoop(),
                                LinkSettings.REQUIRED,
                                CLUSTER,
                                KnownNodes.of(
                                        "127.0.0.1:"
                                                + forwarded.getPort()
                                                + ','
                                                + node.endpoints().get(0)),
                                log::add));
        rig.await("one link", () -> client.dialed.at(forwarded) == client.dialed.at(node.ingress));
        final LinkedSender sender =
                client.openSender(List.of(node.ingress), recording(new ArrayList<>()));

        rig.await(
                "the stream",
                () ->
                        sender.send(ingress(5), node.ingress) == Outcome.TAKEN
                                && !node.atIngress.isEmpty());
    }

    @Test
    void shouldSendTheSetupThatWaitedForTheLink() throws IOException {
        node.start(STRICT);
        final LinkedSender sender =
                client(LinkSettings.REQUIRED)
                        .openSender(List.of(node.ingress), recording(new ArrayList<>()));

        assertEquals(
                Outcome.TAKEN,
                sender.send(datagram(HDR_TYPE_SETUP, 5, INGRESS_STREAM_ID), node.ingress));

        rig.await("the setup", () -> node.atIngress.equals(List.of(5)));
    }

    @Test
    void shouldNameANodeThatStaysAwayAndLinkToItWhenItComes() throws IOException {
        final DatagramLinks client = client(LinkSettings.REQUIRED);
        rig.await("the failure", () -> !client.problem().isEmpty());
        assertEquals(List.of(), log);
        rig.pass(Duration.ofSeconds(6));
        assertHas(log.get(0), "TCP port " + (node.ingress.getPort() + 5), "Connection refused");

        node.start(STRICT);

        rig.await("the link", () -> client.dialed.at(node.ingress).problem == null);
    }
}
