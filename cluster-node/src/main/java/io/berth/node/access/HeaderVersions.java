package io.berth.node.access;

import io.berth.wire.Downgrade;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lowers the version in a message's header to the one that introduced its layout, as Berth's own
 * encoders write it. Stock codecs write their schema's version instead, which a cluster at a lower
 * feature level cannot read. The leader does this before the Raft log, so that all nodes agree.
 */
final class HeaderVersions {
    private final StructureCheck structure = StructureCheck.protocol();
    private final UnsafeBuffer message = new UnsafeBuffer(0, 0);

    /** Changes the message in place, unless it is malformed or of another schema. */
    void lower(final DirectBuffer buffer, final int offset, final int length) {
        if (length < StructureCheck.HEADER_LENGTH) {
            return;
        }
        message.wrap(buffer, offset, length);
        final int lowest =
                Downgrade.versionOf(message) > 1 ? structure.lowestVersion(message, 0, length) : 0;
        if (lowest > 0 && lowest < Downgrade.versionOf(message)) {
            Downgrade.setVersion(message, lowest);
        }
    }
}
