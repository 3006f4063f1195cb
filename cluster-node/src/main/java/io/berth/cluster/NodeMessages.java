package io.berth.cluster;

import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.ExplainDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SetFeatureLevelDecoder;
import io.berth.schemas.protocol.UndecodableEncoder;
import io.berth.schemas.protocol.WorkerKeysDecoder;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;

/**
 * Handles the log messages that bypass the state machine: SetFeatureLevel, PeerVersion, WorkerKeys
 * and Explain. Single-threaded.
 */
final class NodeMessages {
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PeerVersionDecoder peer = new PeerVersionDecoder();
    private final SetFeatureLevelDecoder set = new SetFeatureLevelDecoder();
    private final EgressPublisher publisher;
    private final WorkerKeyCheck workerKeys;
    private final Explainer explainer;
    private final OldPeers oldPeers;
    private int wantedLevel = FeatureLevel.FIRST;

    NodeMessages(
            final EgressPublisher publisher,
            final WorkerKeyCheck workerKeys,
            final Explainer explainer,
            final OldPeers oldPeers) {
        this.oldPeers = oldPeers;
        this.explainer = explainer;
        this.workerKeys = workerKeys;
        this.publisher = publisher;
    }

    /** Returns the feature level that an operator has requested for the next term. */
    int wantedLevel() {
        return wantedLevel;
    }

    /** Handles a message and returns its template id, or returns 0 if it is not handled here. */
    int take(final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        if (length < MessageHeaderDecoder.ENCODED_LENGTH) {
            return 0;
        }
        final int templateId = header.wrap(buffer, offset).templateId();
        if (templateId != PeerVersionDecoder.TEMPLATE_ID
                        && templateId != SetFeatureLevelDecoder.TEMPLATE_ID
                        && templateId != WorkerKeysDecoder.TEMPLATE_ID
                        && templateId != ExplainDecoder.TEMPLATE_ID
                || structure.check(buffer, offset, length) != StructureCheck.OK) {
            return 0;
        }
        if (templateId == PeerVersionDecoder.TEMPLATE_ID) {
            peer.wrapAndApplyHeader(buffer, offset, header);
            publisher.onPeerVersion(sessionId, peer.version());
        } else if (templateId == WorkerKeysDecoder.TEMPLATE_ID) {
            workerKeys.onWorkerKeys(sessionId, buffer, offset);
        } else if (templateId == ExplainDecoder.TEMPLATE_ID) {
            explainer.onExplain(sessionId, buffer, offset);
        } else {
            set.wrapAndApplyHeader(buffer, offset, header);
            setLevel(sessionId, set.correlationId(), set.featureLevel());
        }
        return templateId;
    }

    /** Tells a peer why its message was undecodable. */
    void explain(
            final long sessionId,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final int level) {
        final boolean hasHeader = length >= MessageHeaderDecoder.ENCODED_LENGTH;
        final int version = hasHeader ? header.wrap(buffer, offset).version() : 0;
        final int templateId = hasHeader ? header.templateId() : 0;
        final int code = structure.check(buffer, offset, length, level);
        if (version == OldPeers.REFUSED_VERSION) {
            oldPeers.refuse(sessionId, buffer, offset, length);
        } else {
            publisher.tell(
                    sessionId,
                    out ->
                            new UndecodableEncoder()
                                    .wrapAndApplyHeader(out, 0, new MessageHeaderEncoder())
                                    .templateId(templateId)
                                    .featureLevel(level)
                                    .problem(problem(code, version, level))
                                    .limit());
        }
    }

    /** Explains a message that a key's rights could not be checked for. */
    void explainIfMalformed(
            final long sessionId,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final int level) {
        if (structure.check(buffer, offset, length, level) != StructureCheck.OK) {
            explain(sessionId, buffer, offset, length, level);
        }
    }

    private static String problem(final int code, final int version, final int level) {
        if (code == StructureCheck.OK) {
            return "a value is out of range or needs a higher feature level, or the message is not a request";
        }
        return code == StructureCheck.BAD_VERSION && version > level
                ? "the message has the layout of schema version "
                        + version
                        + ", but the cluster is at feature level "
                        + level
                        + ": upgrade the cluster and raise its level, or use older schemas"
                : "the message is malformed: " + StructureCheck.describe(code);
    }

    private void setLevel(final long sessionId, final long correlationId, final int level) {
        final boolean isKnown = level >= FeatureLevel.FIRST && level <= FeatureLevel.NEWEST;
        wantedLevel = isKnown ? Math.max(wantedLevel, level) : wantedLevel;
        final RejectReason reason = isKnown ? RejectReason.NONE : RejectReason.INVALID_ARGUMENT;
        publisher.send(new AdminResult(sessionId, correlationId, 0, wantedLevel, reason));
    }
}
