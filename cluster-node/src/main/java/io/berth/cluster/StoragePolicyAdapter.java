package io.berth.cluster;

import io.berth.migration.LevelRule;
import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.DescribePolicyDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SetStoragePolicyDecoder;
import io.berth.schemas.protocol.SetStoragePolicyEncoder;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sets, saves and reports the storage policy. It affects no decision, so it is kept outside the
 * state machine. Runs on the service's thread.
 */
final class StoragePolicyAdapter {
    private final NodeStorage storage;
    private final EgressPublisher publisher;
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SetStoragePolicyDecoder set = new SetStoragePolicyDecoder();
    private final DescribePolicyDecoder describe = new DescribePolicyDecoder();
    private int featureLevel = FeatureLevel.NEWEST;

    StoragePolicyAdapter(final NodeStorage storage, final EgressPublisher publisher) {
        this.storage = storage;
        this.publisher = publisher;
    }

    void featureLevel(final int inForce) {
        featureLevel = inForce;
    }

    /** Inspects a message before the state machine, and returns true if it was SetStoragePolicy. */
    boolean onMessage(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        if (LevelRule.STORAGE_POLICY.appliesAt(featureLevel)
                && is(DescribePolicyDecoder.TEMPLATE_ID, buffer, offset, length)) {
            describe.wrapAndApplyHeader(buffer, offset, header);
            // The storage policy must precede the PolicyReply, which completes the response.
            publisher.storagePolicy(sessionId, describe.correlationId(), storage.policy());
        }
        if (!is(SetStoragePolicyDecoder.TEMPLATE_ID, buffer, offset, length)) {
            return false;
        }
        final StoragePolicy policy = read(buffer, offset);
        final RejectReason reason = faultOf(policy);
        if (reason == RejectReason.NONE) {
            storage.policy(policy);
        }
        publisher.send(new AdminResult(sessionId, set.correlationId(), 0, 0, reason));
        return true;
    }

    private RejectReason faultOf(final StoragePolicy policy) {
        if (!policy.isValid()) {
            return RejectReason.INVALID_ARGUMENT;
        }
        return LevelRule.STORAGE_POLICY.appliesAt(featureLevel)
                ? RejectReason.NONE
                : RejectReason.UNSUPPORTED_VERSION;
    }

    /** Writes a non-default policy to a snapshot, as a SetStoragePolicy message. */
    SnapshotSource copy() {
        final StoragePolicy policy = storage.policy();
        return sink -> write(policy, sink);
    }

    private static void write(final StoragePolicy policy, final SnapshotSink sink) {
        if (!policy.equals(StoragePolicy.DEFAULT)) {
            final UnsafeBuffer buffer =
                    new UnsafeBuffer(
                            new byte
                                    [MessageHeaderEncoder.ENCODED_LENGTH
                                            + SetStoragePolicyEncoder.BLOCK_LENGTH]);
            new SetStoragePolicyEncoder()
                    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .correlationId(0)
                    .snapshotLogBytes(policy.snapshotLogBytes())
                    .snapshotIntervalNs(policy.snapshotIntervalNs())
                    .keptLogBytes(policy.keptLogBytes());
            sink.onRecord(buffer, 0, buffer.capacity());
        }
    }

    /** Returns a loader that consumes the policy's record and forwards all other records. */
    SnapshotLoader before(final SnapshotLoader loader) {
        return new RecordsBefore(
                (buffer, offset, length) -> {
                    final boolean isPolicy =
                            is(SetStoragePolicyDecoder.TEMPLATE_ID, buffer, offset, length);
                    if (isPolicy) {
                        storage.policy(read(buffer, offset));
                    }
                    return isPolicy;
                },
                loader);
    }

    private StoragePolicy read(final DirectBuffer buffer, final int offset) {
        set.wrapAndApplyHeader(buffer, offset, header);
        return new StoragePolicy(
                set.snapshotLogBytes(), set.snapshotIntervalNs(), set.keptLogBytes());
    }

    private boolean is(
            final int templateId, final DirectBuffer buffer, final int offset, final int length) {
        return length >= MessageHeaderDecoder.ENCODED_LENGTH
                && header.wrap(buffer, offset).templateId() == templateId
                && structure.check(buffer, offset, length) == StructureCheck.OK;
    }
}
