package io.berth.node.aeron;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;

import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.transport.Backoff;
import io.berth.transport.CorkRule;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;

/**
 * While no call is queued, delays the replication of worker events until the next log entry, so
 * that both share one consensus round. The events still come first, so that entry sees the slots
 * that they free.
 */
final class LogCorkRule implements CorkRule {
    static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final Backoff backoff = new Backoff();
    private final BooleanSupplier hasQueued;

    LogCorkRule(final BooleanSupplier hasQueued) {
        this.hasQueued = hasQueued;
    }

    @Override
    public long patienceNs(
            final int streamId, final DirectBuffer buffer, final int offset, final int length) {
        final boolean isEvents =
                length >= SESSION_HEADER_LENGTH + MessageHeaderDecoder.ENCODED_LENGTH
                        && header.wrap(buffer, offset).templateId()
                                == SessionMessageHeaderDecoder.TEMPLATE_ID
                        && header.wrap(buffer, offset + SESSION_HEADER_LENGTH).templateId()
                                == WorkerEventsDecoder.TEMPLATE_ID;
        return isEvents && !isNeeded() && backoff.tries() ? PATIENCE_NS : 0;
    }

    @Override
    public boolean isNeeded() {
        return hasQueued.getAsBoolean();
    }

    @Override
    public void onSent(final boolean isAlone) {
        if (isAlone) {
            backoff.inVain();
        } else {
            backoff.paid();
        }
    }
}
