package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.driver.MediaDriver;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.security.AuthenticationException;
import io.berth.client.BerthClient;
import io.berth.client.ClusterHandle;
import io.berth.client.InvocationInfo;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.InvokeOptions;
import io.berth.client.PayloadSource;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.Digests;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import io.berth.schemas.protocol.FunctionResolvedDecoder;
import io.berth.schemas.protocol.HelloRejectedDecoder;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RejectedDecoder;
import io.berth.schemas.protocol.ResolveFunctionEncoder;
import io.berth.schemas.protocol.ResumeSessionEncoder;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The life of a cluster that requires keys from its start: each forbidden thing is tried on it. */
@Tag("long")
@Tag("concurrent")
class AccessTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final InvokeOptions PATIENT = InvokeOptions.defaults().withDeadline(LIMIT);
    private static final byte[] LONG_RUN = "500000000".getBytes(StandardCharsets.US_ASCII);
    private static final String NOT_ALLOWED = "do not allow it";

    @TempDir private Path keys;
    @AutoClose private LocalCluster cluster;
    @AutoClose private MediaDriver driver;

    @Test
    @Timeout(600)
    void shouldLetEachDoWhatItsKeyAllowsAndNoMore() throws Exception {
        cluster =
                LocalCluster.create(
                        threeNodes()
                                .nodeProperty("berth.keys.operator", publicKey("ann"))
                                .workerProperty("berth.worker.key", file("worker-0").toString()));
        final Path settings = cluster.worker(0).directory().resolve("worker.properties");
        Files.writeString(settings, Files.readString(settings).replace("berth.keys.file", "#"));
        driver = RawSession.launchDriver();
        cluster.startNodes();
        try (Supervisor supervisor = new Supervisor(cluster, line -> {}).start()) {
            cluster.awaitLeader(LIMIT);
            letIn();
            refuseStrangers();
            try (BerthClient shop = client("shop")) {
                awaitCall(shop, "shop/f");
                refuseOtherRoles(shop);
                hideOtherTenants();
                keepOwnersOutOfTheWorkersJvm();
                refuseForgedSessions();
                explainAMalformedMessage();
                replaceTheLeader(shop);
                rotateTheWorker(shop);
                withdraw(shop);
            }
            restartFromASnapshot();
            undoOnANode();
        }
    }

    private void letIn() {
        eventually("settings", () -> ask(admin -> admin.status().initialised()));
        berth("ann", 0, "keys add worker-0 " + publicKey("worker-0") + " --role worker");
        cluster.startWorkers();
        berth("ann", 0, "keys add shop " + publicKey("shop") + " --role caller --tenants shop");
        berth("ann", 0, "keys add bank " + publicKey("bank") + " --role owner --tenants bank");
        berth("ann", 0, "functions create f --tenant shop --timeout 10m");
        berth("bank", 0, "functions create f --tenant bank --timeout 10m");
    }

    private void keepOwnersOutOfTheWorkersJvm() {
        final String jar = " --tenant bank --handler /opt/bank.jar#Teller";
        refused("bank", "functions create teller" + jar, "add --isolated");
        berth("ann", 0, "functions create teller" + jar);
        berth("bank", 0, "functions set teller --tenant bank --max-queued 7");
        refused("bank", "functions create teller" + jar + "Two", "add --isolated");

        berth("ann", 0, "functions publish teller --tenant bank");
        berth("ann", 0, "functions create teller --tenant bank --synthetic");
        refused("bank", "functions rollback teller --tenant bank", NOT_ALLOWED);
        refused("bank", "functions rollback teller --tenant bank --to 1", NOT_ALLOWED);
        berth("ann", 0, "functions rollback teller --tenant bank");
        berth("bank", 0, "functions delete teller --tenant bank");
    }

    private void refuseStrangers() throws IOException {
        assertThrows(
                AuthenticationException.class, () -> new RawSession(driver, cluster.ingress()));
        assertThrows(AuthenticationException.class, () -> raw("eve"));
        refused("eve", "workers list", "berth keys add NAME " + publicKey("eve"));
        refused("eve", "invoke f --tenant shop", "does not know this key");
        final String[] member =
                Files.readAllLines(nodeSettings()).stream()
                        .filter(line -> line.startsWith("berth.cluster.members"))
                        .findFirst()
                        .orElseThrow()
                        .split("[,|]");
        assertHearsNodesAlone(member[2], ConsensusModule.Configuration.consensusStreamId());
        assertHearsNodesAlone(member[5], AeronArchive.Configuration.controlStreamId());
    }

    /** The same request from two addresses, that of the stranger first. */
    private static void assertHearsNodesAlone(final String endpoint, final int streamId)
            throws IOException {
        final InetSocketAddress port =
                new InetSocketAddress("127.0.0.1", Integer.parseInt(endpoint.split(":")[1]));
        try (DatagramChannel stranger =
                        DatagramChannel.open().bind(new InetSocketAddress("127.0.0.9", 0));
                DatagramChannel node =
                        DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
            for (final DatagramChannel from : List.of(stranger, node)) {
                final ByteBuffer frame = ByteBuffer.allocateDirect(SetupFlyweight.HEADER_LENGTH);
                new SetupFlyweight(frame)
                        .sessionId(from == node ? 1 : 2)
                        .streamId(streamId)
                        .termLength(64 << 10)
                        .mtuLength(1408)
                        .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                        .frameLength(SetupFlyweight.HEADER_LENGTH);
                from.send(frame, port);
            }
            node.socket().setSoTimeout((int) LIMIT.toMillis());
            node.socket().receive(new DatagramPacket(new byte[64], 64));
            stranger.configureBlocking(false);
            assertNull(stranger.receive(ByteBuffer.allocate(64)));
        }
    }

    private void refuseOtherRoles(final BerthClient shop) throws Exception {
        assertEquals(EndReason.NOT_ALLOWED, call(shop, "bank/f").reason());
        refused("shop", "functions delete f --tenant shop", NOT_ALLOWED);
        refused("bank", "functions delete f --tenant shop", NOT_ALLOWED);
        refused("bank", "keys require --undo", NOT_ALLOWED);
        refused("worker-0", "workers drain worker-0", NOT_ALLOWED);
        refused("worker-0", "invoke f --tenant shop", "a worker key");
        refused("ann", "keys withdraw operator", "no operator would have access");
        for (final String holder : List.of("shop", "worker-0")) {
            try (RawSession session = raw(holder)) {
                final DirectBuffer answer =
                        session.ask(
                                () -> session.workerHello(1, 1, 0, 0, "shop", "127.0.0.1:9"),
                                HelloRejectedDecoder.TEMPLATE_ID);
                assertEquals(
                        RejectReason.NOT_ALLOWED,
                        new HelloRejectedDecoder()
                                .wrapAndApplyHeader(answer, 0, new MessageHeaderDecoder())
                                .reason());
            }
        }
        final long guessed = ask(admin -> admin.describeFunction("bank", "f").functionId());
        try (RawSession session = raw("shop")) {
            final long id =
                    new ClientWelcomeDecoder()
                            .wrapAndApplyHeader(
                                    session.ask(
                                            () -> session.clientHello(1, 0, 0, 0),
                                            ClientWelcomeDecoder.TEMPLATE_ID),
                                    0,
                                    new MessageHeaderDecoder())
                            .clientId();
            assertEquals(
                    RejectReason.NOT_ALLOWED,
                    new RejectedDecoder()
                            .wrapAndApplyHeader(
                                    session.ask(
                                            () -> session.invoke(id, 0, 1, guessed),
                                            RejectedDecoder.TEMPLATE_ID),
                                    0,
                                    new MessageHeaderDecoder())
                            .reason());
        }
    }

    private void hideOtherTenants() {
        try (BerthClient bank = client("bank")) {
            final String id = Long.toUnsignedString(holdASlot(bank, "bank"));
            for (final String list :
                    List.of("functions list", "tenants list", "invocations list")) {
                assertTrue(berth("bank", 0, list).contains("bank"), list);
                assertFalse(berth("shop", 0, list).contains("bank"), list);
            }
            refused("shop", "invocations describe " + id, NOT_ALLOWED);
            berth("bank", 0, "invocations cancel " + id);
        }
    }

    /** A caller names the operator's session in its own publication. */
    private void refuseForgedSessions() {
        try (RawSession operator = raw("ann");
                RawSession forger = raw("shop")) {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[256]);
            forger.offerAs(
                    operator,
                    message,
                    new ResumeSessionEncoder()
                            .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                            .ticketHigh(1)
                            .ticketLow(2)
                            .limit());
            forger.offerAs(operator, message, KeyOrder.require(false).write(message));
            forger.ask(() -> forger.resolve("shop", "f"), FunctionResolvedDecoder.TEMPLATE_ID);
        }
        assertTrue(known().isRequired());
    }

    /** The rights of a restricted key cannot be checked for such a message. */
    private void explainAMalformedMessage() {
        try (RawSession caller = raw("shop")) {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[256]);
            new ResolveFunctionEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder());
            message.putShort(
                    MessageHeaderEncoder.versionEncodingOffset(), (short) FeatureLevel.NEWEST);
            caller.offer(message, 0, MessageHeaderEncoder.ENCODED_LENGTH + 1);
            assertHas(caller.awaitProblemWith(ResolveFunctionEncoder.TEMPLATE_ID), "malformed");
        }
    }

    private void replaceTheLeader(final BerthClient shop) {
        eventually(
                "all nodes to enrol",
                () ->
                        known().grants().stream()
                                        .filter(grant -> grant.role() == KeyRole.NODE)
                                        .count()
                                == 3);
        final int leader = cluster.awaitLeader(LIMIT);
        final Grant before = known().current("node#" + leader);
        assertSessionOutlives(cluster.node(leader));
        awaitCall(shop, "shop/f");
        IoUtil.delete(cluster.node(leader).directory().resolve("data").toFile(), false);
        cluster.start(cluster.node(leader));
        eventually(
                "the new node to enrol", () -> !before.equals(known().current("node#" + leader)));
        assertNull(known().find(before.key()));
    }

    private void assertSessionOutlives(final LocalProcess leader) {
        final List<EndReason> ends = new ArrayList<>();
        try (InvokeClient client =
                InvokeClient.connect(
                        new InvokeClientContext()
                                .ingressEndpoints(cluster.ingress())
                                .keyFile(file("shop"))
                                .silenceLimitNs(LIMIT.toNanos())
                                .listener(outcome -> ends.add(outcome.reason())))) {
            assertTrue(client.workUntil(client::isReady, LIMIT.toNanos()));
            end(leader);
            client.invoke(
                    new InvokeRequest()
                            .functionHandle(client.function("shop", "none"))
                            .deadlineNs(LIMIT.toNanos()),
                    new Payload(new UnsafeBuffer(), 0, 0));
            client.workUntil(() -> !ends.isEmpty(), LIMIT.toNanos());
            assertEquals(List.of(EndReason.UNKNOWN_FUNCTION), ends, "the new leader's answer");
            assertEquals(1, client.sessions());
        }
    }

    private record Payload(DirectBuffer payloadBuffer, int payloadOffset, int payloadLength)
            implements PayloadSource {}

    private void rotateTheWorker(final BerthClient shop) throws IOException {
        final long before = ask(admin -> admin.listWorkers().get(0).registrationEpoch());
        berth("ann", 0, "keys rotate worker-0 " + publicKey("next"));
        Files.move(file("next"), file("worker-0"), StandardCopyOption.ATOMIC_MOVE);
        berth("ann", 0, "keys withdraw worker-0 --replaced");
        eventually(
                "the worker",
                () -> ask(admin -> admin.listWorkers().get(0).registrationEpoch()) != before);
        awaitCall(shop, "shop/f");
    }

    private void withdraw(final BerthClient shop) {
        berth("ann", 0, "functions set f --tenant shop --bookings on");
        eventually("a booking", () -> holdsABooking(shop));
        berth("ann", 0, "keys withdraw shop");
        assertTrue(
                ask(AdminSession::listInvocations).stream().allMatch(InvocationInfo::cancelling),
                "without a grace");
        eventually("free slots", () -> ask(admin -> admin.status().inFlight() == 0));
        eventually("the refusal", () -> call(shop, "shop/f").toString().contains("was revoked"));
        assertThrows(AuthenticationException.class, () -> raw("shop"));
    }

    private void restartFromASnapshot() {
        final AccessList before = known();
        berth("ann", 0, "cluster snapshot");
        cluster.nodes().forEach(AccessTest::end);
        cluster.startNodes();
        assertEquals(before.grants(), known().grants());
        refused("eve", "workers list", "does not know this key");
        try (BerthClient bank = client("bank")) {
            awaitCall(bank, "bank/f");
        }
        assertTrue(this.<Boolean>ask(admin -> Digests.markAndCompare(admin, cluster, LIMIT)));
    }

    private void undoOnANode() {
        berth("eve", 0, "keys require --undo --config " + nodeSettings());
        try (RawSession keyless = new RawSession(driver, cluster.ingress())) {
            berth("ann", 0, "keys require");
            eventually(
                    "its end",
                    () -> {
                        if (keyless.isClosed()) {
                            return true;
                        }
                        keyless.session.sendKeepAlive();
                        return false;
                    });
        }
    }

    private boolean holdsABooking(final BerthClient shop) {
        for (int i = 0; i < 50; i++) {
            call(shop, "shop/f");
        }
        shop.invoke("shop/f", LONG_RUN, PATIENT);
        return ask(admin -> admin.status().bookings().held() > 0);
    }

    private long holdASlot(final BerthClient client, final String tenant) {
        eventually("free slots", () -> ask(AdminSession::listInvocations).isEmpty());
        client.invoke(tenant + "/f", LONG_RUN, PATIENT);
        eventually("a run", () -> ask(admin -> admin.status().inFlight() == 1));
        return ask(AdminSession::listInvocations).get(0).invocationId();
    }

    private static void end(final LocalProcess node) {
        node.keepDown();
        node.signal(Signal.KILL);
        assertTrue(node.awaitExit(LIMIT));
    }

    private static InvocationResult call(final BerthClient client, final String function) {
        return client.invoke(
                        function, new byte[] {'1'}, PATIENT.withDeadline(Duration.ofSeconds(10)))
                .join();
    }

    private static void awaitCall(final BerthClient client, final String function) {
        eventually("a call of " + function, () -> call(client, function).isOk());
    }

    private Path nodeSettings() {
        return cluster.node(0).directory().resolve("node.properties");
    }

    private Path file(final String holder) {
        return keys.resolve(holder);
    }

    private String publicKey(final String holder) {
        return Identity.loadOrMake(file(holder)).publicKey().toString();
    }

    private RawSession raw(final String holder) {
        return new RawSession(driver, cluster.ingress(), Identity.loadOrMake(file(holder)));
    }

    private BerthClient client(final String holder) {
        return BerthClient.connect(
                new InvokeClientContext()
                        .ingressEndpoints(cluster.ingress())
                        .keyFile(file(holder)));
    }

    private AccessList known() {
        return ask(AdminSession::listKeys).list();
    }

    private <T> T ask(final Function<AdminSession, T> question) {
        try (AdminSession admin =
                AdminSession.connect(new ClusterHandle(cluster.ingress(), file("ann")), LIMIT)) {
            return question.apply(admin);
        }
    }

    private void refused(final String holder, final String line, final String why) {
        assertHas(berth(holder, 1, line), why);
    }

    private String berth(final String holder, final int code, final String line) {
        return BERTH.expect(
                        code,
                        line,
                        "--dir",
                        cluster.directory(),
                        "--connect-timeout=60s",
                        "--key",
                        file(holder))
                .text();
    }
}
