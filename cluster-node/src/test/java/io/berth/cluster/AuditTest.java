package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.PlacementStateMachine;
import io.berth.placement.state.ClusterSettings;
import io.berth.schemas.protocol.DeleteFunctionEncoder;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.OnBehalfOfEncoder;
import io.berth.schemas.protocol.SetTenantDocumentEncoder;
import io.berth.schemas.protocol.SetTenantEncoder;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.KeyOrder;
import io.berth.wire.PublicKey;
import io.berth.wire.SessionCredentials;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Applies changes as a follower does, which sends no responses. */
class AuditTest {
    private static final long OPERATOR = 1;
    private static final long OWNER = 2;
    private static final PublicKey ANN = Identity.generate().publicKey();
    private static final PublicKey BOB = Identity.generate().publicKey();
    private static final MessageHeaderEncoder HEADER = new MessageHeaderEncoder();

    @Test
    void shouldRecordWhoMadeAChangeButNeitherRefusalsNorRetries() {
        final Follower node = new Follower(3);
        node.send(OPERATOR, setTenant(7, "shop", 5));
        node.send(OPERATOR, setTenant(7, "shop", 5));
        node.send(OPERATOR, setTenant(7, "shop", 6));
        node.send(OPERATOR, setTenant(8, "shop", 0));
        node.send(OWNER, setTenant(9, "shop", 9));
        node.send(OWNER, deleteFunction(10, "shop", "unknown"));
        node.send(OPERATOR, bytes(KeyOrder.withdraw("bob", false)));
        node.send(OPERATOR, bytes(KeyOrder.withdraw("bob", false)));

        assertEquals(
                List.of(
                        "ann||withdraw-key|bob|",
                        "ann|shop|set-tenant||concurrency=100 weight=6 maxQueued=10 memoryQuotaMb=2048",
                        "ann|shop|set-tenant||concurrency=100 weight=5 maxQueued=10 memoryQuotaMb=2048"),
                node.entries().stream()
                        .filter(entry -> !entry.keyName().isEmpty())
                        .map(AuditTest::line)
                        .toList());
        assertEquals(ANN.toString(), node.entries().get(0).publicKey());
        assertEquals(node.nowNs / 1_000_000 - 1_000, node.entries().get(0).timeMs());
    }

    @Test
    void shouldRecordTheNoteOfADocumentWithoutLettingItImitateDetails() {
        final Follower node = new Follower(3);
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final SetTenantDocumentEncoder set =
                new SetTenantDocumentEncoder().wrapAndApplyHeader(buffer, 0, HEADER);
        set.correlationId(1)
                .tenant("shop")
                .expected("")
                .document("ab".repeat(32))
                .note("publish-layer:a:1 role=x\n");

        node.send(OPERATOR, bytes(buffer, set.limit()));

        assertEquals(
                "ann|shop|set-tenant-document||document=abababababab note=publish-layer:a:1?role?x?",
                line(node.entries().get(0)));
    }

    @Test
    void shouldDescribeEveryKindOfChange() {
        for (final byte[] message : InboundSamples.all().values()) {
            final int templateId =
                    new MessageHeaderDecoder().wrap(new UnsafeBuffer(message), 0).templateId();
            if (Changes.isChange(templateId)) {
                final String action = ChangeDescription.of(message, 1).action();
                assertTrue(action.matches("[a-z-]+"), action);
            }
        }
        assertEquals(
                "",
                ChangeDescription.of(InboundSamples.all().get("initialiseCell"), 0).details(),
                "it holds secrets");
    }

    @Test
    void shouldKeepEntriesAndAPendingAccessKeyInASnapshot() {
        final Follower node = new Follower(3);
        node.send(OPERATOR, setTenant(1, "shöp", 1));
        node.send(OPERATOR, onBehalfOf(2, "AKIDEXAMPLE"));

        final Follower restarted = new Follower(3, node.snapshot());
        restarted.nowNs = node.nowNs;
        for (final Follower each : List.of(node, restarted)) {
            each.send(OPERATOR, setTenant(2, "bank", 1));
            each.send(OPERATOR, setTenant(3, "mill", 1));
        }

        assertEquals(node.entries(), restarted.entries());
        assertEquals(
                List.of("", "AKIDEXAMPLE", ""),
                restarted.entries().stream().limit(3).map(AuditEntry::accessKey).toList());
    }

    @Test
    void shouldLeaveSnapshotsAsTheyWereBelowFeatureLevelThree() {
        final Follower node = new Follower(2);
        final int records = node.snapshot().size();
        node.send(OPERATOR, onBehalfOf(1, "AKIDEXAMPLE"));
        node.send(OPERATOR, setTenant(1, "shop", 1));

        assertEquals(List.of(), node.entries());
        assertEquals(records, node.snapshot().size());
    }

    @Test
    void shouldNotLetOneTenantPushOutTheHistoryOfAnother() {
        final AuditLog log = new AuditLog(10);
        for (int i = 0; i < 100; i++) {
            final String tenant = i < 3 ? "quiet" : "busy";
            log.add(new AuditEntry(log.nextNumber(), i, "", "", "", tenant, "", "", ""), i);
        }

        final AuditPage quiet = log.page("quiet"::equals, 0, Long.MAX_VALUE, Long.MAX_VALUE);
        final AuditPage busy = log.page("busy"::equals, 0, Long.MAX_VALUE, Long.MAX_VALUE);
        assertEquals(List.of(3, 7), List.of(quiet.entries().size(), busy.entries().size()));
        assertFalse(quiet.hasDropped());
        assertTrue(busy.hasDropped());

        final AuditPage recent = log.page(tenant -> true, 95, 99, 98);
        assertEquals(List.of(96L, 95L), recent.entries().stream().map(AuditEntry::timeMs).toList());
        assertFalse(recent.hasDropped());
    }

    private static String line(final AuditEntry entry) {
        return String.join(
                "|",
                entry.keyName(),
                entry.tenant(),
                entry.action(),
                entry.target(),
                entry.details());
    }

    private static byte[] setTenant(
            final long correlationId, final String tenant, final int weight) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        return bytes(
                buffer,
                new SetTenantEncoder()
                        .wrapAndApplyHeader(buffer, 0, HEADER)
                        .correlationId(correlationId)
                        .concurrencyLimit(100)
                        .weight(weight)
                        .maxQueued(10)
                        .memoryQuotaMb(2048)
                        .codeQuotaMb(SetTenantEncoder.codeQuotaMbNullValue())
                        .tenant(tenant)
                        .limit());
    }

    private static byte[] deleteFunction(
            final long correlationId, final String tenant, final String name) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        return bytes(
                buffer,
                new DeleteFunctionEncoder()
                        .wrapAndApplyHeader(buffer, 0, HEADER)
                        .correlationId(correlationId)
                        .tenant(tenant)
                        .name(name)
                        .limit());
    }

    private static byte[] onBehalfOf(final long correlationId, final String accessKey) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        return bytes(
                buffer,
                new OnBehalfOfEncoder()
                        .wrapAndApplyHeader(buffer, 0, HEADER)
                        .correlationId(correlationId)
                        .accessKey(accessKey)
                        .limit());
    }

    private static byte[] bytes(final KeyOrder order) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        return bytes(buffer, order.write(buffer));
    }

    private static byte[] bytes(final ExpandableArrayBuffer buffer, final int length) {
        return Arrays.copyOf(buffer.byteArray(), length);
    }

    private static final class Follower implements OpenSessions, IngressFaults {
        private final AccessView view = new AccessView(Identity::generate);
        private final AccessControl access;
        private final IngressAdapter ingress;
        private long nowNs = 1_000_000_000L;

        Follower(final int featureLevel) {
            this(featureLevel, List.of());
        }

        Follower(final int featureLevel, final List<byte[]> snapshot) {
            final EgressPublisher publisher = EgressPublisher.over(this, null, null);
            final PlacementStateMachine machine = new PlacementStateMachine(publisher);
            machine.newTerm(1, 1, 0, featureLevel);
            ingress = new IngressAdapter(machine.commands(), publisher, this);
            access =
                    new AccessControl(
                            view,
                            machine,
                            publisher,
                            new PlacementCertifier(KeyFile.of(List.of())));
            final ExpandableArrayBuffer settings = new ExpandableArrayBuffer();
            final byte[] initialise =
                    bytes(
                            settings,
                            InitialSettingsMessage.encode(
                                    settings, 0, 1, ClusterSettings.defaults(1, 2, 3)));
            if (snapshot.isEmpty()) {
                view.list(
                        AccessList.OPEN
                                .add(Grant.of("ann", ANN, KeyRole.OPERATOR))
                                .add(Grant.of("bob", BOB, KeyRole.OWNER, "shop")));
                send(0, initialise);
            } else {
                ingress.onMessage(nowNs, 0, 0, new UnsafeBuffer(initialise), 0, initialise.length);
            }
            snapshot.forEach(
                    record -> assertTrue(access.load(new UnsafeBuffer(record), 0, record.length)));
            final byte[] ticket = new byte[SessionCredentials.HASH_LENGTH];
            access.take(OPERATOR, new Principal(ANN, ticket, Principal.NO_NODE).encode());
            access.take(OWNER, new Principal(BOB, ticket, Principal.NO_NODE).encode());
        }

        void send(final long sessionId, final byte[] message) {
            nowNs += 1_000_000_000L;
            final UnsafeBuffer buffer = new UnsafeBuffer(message);
            if (access.passes(nowNs, sessionId, buffer, 0, message.length)) {
                ingress.onMessage(nowNs, sessionId, 0, buffer, 0, message.length);
            }
        }

        List<AuditEntry> entries() {
            return view.audit().page(tenant -> true, 0, Long.MAX_VALUE, Long.MAX_VALUE).entries();
        }

        List<byte[]> snapshot() {
            final List<byte[]> records = new ArrayList<>();
            access.copy()
                    .writeTo(
                            (buffer, offset, length) ->
                                    records.add(ReplayedService.copy(buffer, offset, length)));
            return records;
        }

        @Override
        public boolean isLeader() {
            return false;
        }

        @Override
        public int offer(
                final long sessionId,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            throw new AssertionError("a follower sends nothing");
        }

        @Override
        public void onUndecodable() {}

        @Override
        public void onInternalError(final Throwable failure) {
            throw new AssertionError(failure);
        }
    }
}
