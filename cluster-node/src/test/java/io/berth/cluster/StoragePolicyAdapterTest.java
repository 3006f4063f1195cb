package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.DescribePolicyEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SetStoragePolicyEncoder;
import io.berth.schemas.protocol.StoragePolicyReplyDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class StoragePolicyAdapterTest {
    private static final StoragePolicy POLICY =
            new StoragePolicy(64 << 20, TimeUnit.HOURS.toNanos(1), 3L << 30);

    private final List<UnsafeBuffer> said = new ArrayList<>();
    private final NodeStorage storage = new NodeStorage();
    private final StoragePolicyAdapter adapter = adapter(storage);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);

    private StoragePolicyAdapter adapter(final NodeStorage of) {
        final OpenSessions sessions =
                (sessionId, buffer, offset, length) -> {
                    said.add(copy(buffer, offset, length));
                    return Outbox.SENT;
                };
        final Outbox outbox = new Outbox(4, 4, sessions, () -> {});
        final EgressPublisher publisher =
                new EgressPublisher(sessions, outbox, null, null, new EntryEffects());
        publisher.onPeerVersion(1, 2);
        return new StoragePolicyAdapter(of, publisher);
    }

    private static UnsafeBuffer copy(
            final DirectBuffer buffer, final int offset, final int length) {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return new UnsafeBuffer(bytes);
    }

    private boolean set(final StoragePolicy policy) {
        final SetStoragePolicyEncoder encoder = new SetStoragePolicyEncoder();
        encoder.wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .correlationId(7)
                .snapshotLogBytes(policy.snapshotLogBytes())
                .snapshotIntervalNs(policy.snapshotIntervalNs())
                .keptLogBytes(policy.keptLogBytes());
        return adapter.onMessage(
                1, message, 0, MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength());
    }

    private RejectReason lastResult() {
        final AdminResultDecoder result =
                new AdminResultDecoder()
                        .wrapAndApplyHeader(
                                said.get(said.size() - 1), 0, new MessageHeaderDecoder());
        assertEquals(7, result.correlationId());
        return result.reason();
    }

    @Test
    void shouldSetWhatIsInRangeAndSayWhatIsInForce() {
        assertTrue(set(POLICY));
        assertEquals(RejectReason.NONE, lastResult());
        assertTrue(set(new StoragePolicy(1, 1, 1)));
        assertEquals(RejectReason.INVALID_ARGUMENT, lastResult());
        assertEquals(POLICY, storage.policy());

        new DescribePolicyEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .correlationId(8);
        assertFalse(adapter.onMessage(1, message, 0, 16), "the state machine answers as well");
        final StoragePolicyReplyDecoder reply =
                new StoragePolicyReplyDecoder()
                        .wrapAndApplyHeader(said.get(2), 0, new MessageHeaderDecoder());
        assertEquals(8, reply.correlationId());
        assertEquals(
                POLICY,
                new StoragePolicy(
                        reply.snapshotLogBytes(),
                        reply.snapshotIntervalNs(),
                        reply.keptLogBytes()));
    }

    @Test
    void shouldBeInTheSnapshotOnlyWhereItIsNotTheDefault() {
        final List<UnsafeBuffer> records = new ArrayList<>();
        adapter.copy()
                .writeTo((buffer, offset, length) -> records.add(copy(buffer, offset, length)));
        assertEquals(List.of(), records, "older nodes load it");

        set(POLICY);
        adapter.copy()
                .writeTo((buffer, offset, length) -> records.add(copy(buffer, offset, length)));
        final NodeStorage loaded = new NodeStorage();
        final List<Integer> rest = new ArrayList<>();
        final SnapshotLoader loader = adapter(loaded).before(new Rest(rest));
        loader.onRecord(records.get(0), 0, records.get(0).capacity());
        assertEquals(POLICY, loaded.policy());
        loader.onRecord(new UnsafeBuffer(new byte[9]), 0, 9);
        assertEquals(List.of(9), rest);
    }

    @Test
    void shouldSetNothingWhileReleasedNodesMayHaveToLoadTheSnapshots() {
        adapter.featureLevel(1);
        assertTrue(set(POLICY));
        assertEquals(RejectReason.UNSUPPORTED_VERSION, lastResult());
        assertEquals(StoragePolicy.DEFAULT, storage.policy());

        new DescribePolicyEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .correlationId(8);
        adapter.onMessage(1, message, 0, 16);
        assertEquals(1, said.size());
    }

    private record Rest(List<Integer> lengths) implements SnapshotLoader {
        @Override
        public void onRecord(final DirectBuffer buffer, final int offset, final int length) {
            lengths.add(length);
        }

        @Override
        public boolean isDone() {
            return false;
        }

        @Override
        public long logPosition() {
            return 0;
        }
    }
}
