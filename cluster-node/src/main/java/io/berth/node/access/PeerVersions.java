package io.berth.node.access;

import io.aeron.Image;
import io.berth.cluster.OldPeers;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.wire.Downgrade;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sets the schema version in a message's header before the Raft log, so that all nodes read the
 * same.
 *
 * <p>A peer that announces a version below {@link FeatureLevel#OLDEST_SERVED}, or opens a session
 * and announces none, gets {@link OldPeers#REFUSED_VERSION}. A low version in a header says nothing
 * about a peer, because Berth's encoders write the version that introduced the message's layout.
 * Stock codecs write their schema's version instead, which a cluster at a lower feature level
 * cannot read, so it is lowered. Runs on the consensus thread.
 */
final class PeerVersions {

    /** A session that has not shown a recent version, and the stream that carries it. */
    private record Doubt(Image image, boolean isOld) {}

    private final StructureCheck structure = StructureCheck.protocol();
    private final UnsafeBuffer message = new UnsafeBuffer(0, 0);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PeerVersionDecoder announcement = new PeerVersionDecoder();
    private final Long2ObjectHashMap<Doubt> doubts = new Long2ObjectHashMap<>();

    /** A session that an earlier leader has opened is judged only by what it announces. */
    void onConnectRequest(final long sessionId, final Image image) {
        doubt(sessionId, new Doubt(image, false));
    }

    /** Replaces the stream's earlier session, which bounds the map. */
    private void doubt(final long sessionId, final Doubt doubt) {
        doubts.values().removeIf(other -> other.image == doubt.image || other.image.isClosed());
        doubts.put(sessionId, doubt);
    }

    /** Changes the message in place, unless it is malformed or of another schema. */
    void onMessage(
            final long sessionId,
            final Image image,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        if (length < StructureCheck.HEADER_LENGTH) {
            return;
        }
        message.wrap(buffer, offset, length);
        final int written = header.wrap(message, 0).version();
        final Doubt doubt = doubts.isEmpty() ? null : doubts.get(sessionId);
        final int lowest =
                written > 1 || doubt != null ? structure.lowestVersion(message, 0, length) : 0;
        if (lowest == 0) {
            return;
        }
        if (lowest < written) {
            Downgrade.setVersion(message, lowest);
        }
        if (header.templateId() == PeerVersionDecoder.TEMPLATE_ID) {
            if (announcement.wrapAndApplyHeader(message, 0, header).version()
                    < FeatureLevel.OLDEST_SERVED) {
                doubt(sessionId, new Doubt(image, true));
            } else {
                doubts.remove(sessionId);
            }
        } else if (doubt != null && !doubt.isOld && written >= FeatureLevel.OLDEST_SERVED) {
            doubts.remove(sessionId);
        } else if (doubt != null) {
            Downgrade.setVersion(message, OldPeers.REFUSED_VERSION);
        }
    }
}
