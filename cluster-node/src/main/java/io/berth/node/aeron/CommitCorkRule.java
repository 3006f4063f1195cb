package io.berth.node.aeron;

import io.aeron.cluster.codecs.CommitPositionDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.berth.transport.CorkRule;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * A follower may hear late what is committed: nobody waits for its answers. It then applies many
 * entries at one go.
 */
final class CommitCorkRule implements CorkRule {
    static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(8);

    /** It is told at once of so many bytes, as what it has not applied fills its window. */
    static final int MAX_BYTES = 16 << 10;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CommitPositionDecoder commit = new CommitPositionDecoder();
    private long position;

    @Override
    public long patienceNs(
            final int streamId, final DirectBuffer buffer, final int offset, final int length) {
        if (length != MessageHeaderDecoder.ENCODED_LENGTH + CommitPositionDecoder.BLOCK_LENGTH
                || header.wrap(buffer, offset).schemaId() != CommitPositionDecoder.SCHEMA_ID
                || header.templateId() != CommitPositionDecoder.TEMPLATE_ID) {
            return 0;
        }
        final long before = position;
        position = commit.wrapAndApplyHeader(buffer, offset, header).logPosition();
        final boolean isHeartbeat = position == before;
        return isHeartbeat || position / MAX_BYTES != before / MAX_BYTES ? 0 : PATIENCE_NS;
    }
}
