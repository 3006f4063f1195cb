package io.berth.client.transport;

import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.ResultAckDecoder;
import io.berth.transport.CorkRule;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** Delays result acknowledgements, which only free memory, so that they share a later datagram. */
final class AckCorkRule implements CorkRule {
    private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    @Override
    public long patienceNs(
            final int streamId, final DirectBuffer buffer, final int offset, final int length) {
        return streamId == PayloadChannels.RUN_STREAM_ID
                        && header.wrap(buffer, offset).templateId() == ResultAckDecoder.TEMPLATE_ID
                ? PATIENCE_NS
                : 0;
    }
}
