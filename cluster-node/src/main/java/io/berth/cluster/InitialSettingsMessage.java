package io.berth.cluster;

import io.berth.placement.state.ClusterSettings;
import io.berth.schemas.protocol.InitialiseCellEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.wire.RecordFields;
import org.agrona.MutableDirectBuffer;

/** Encodes the message that gives a cluster its initial settings (rule 33). */
public final class InitialSettingsMessage {
    private InitialSettingsMessage() {}

    /** Encodes the message and returns its length. */
    public static int encode(
            final MutableDirectBuffer buffer,
            final int offset,
            final long correlationId,
            final ClusterSettings settings) {
        final InitialiseCellEncoder encoder = new InitialiseCellEncoder();
        encoder.wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder())
                .correlationId(correlationId);
        RecordFields.write(settings, encoder);
        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }
}
