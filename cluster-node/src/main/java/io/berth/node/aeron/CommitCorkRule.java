package io.berth.node.aeron;

import io.aeron.cluster.codecs.CommitPositionDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.berth.transport.CorkRule;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Delays commit positions on their way to followers, so that followers apply entries in batches. No
 * client waits for a follower's output.
 */
final class CommitCorkRule implements CorkRule {
    static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(8);

    /** An advance across a multiple of this is sent immediately, to free the follower's window. */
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
