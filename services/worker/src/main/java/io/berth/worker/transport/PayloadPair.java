package io.berth.worker.transport;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.berth.client.transport.PayloadChannels;
import io.berth.client.transport.StreamPair;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** One caller's request stream and the response stream back to it (rule 41). */
final class PayloadPair {
    /** How long a response waits for the response stream to connect. */
    private static final long CONNECT_NS = 5_000_000_000L;

    final long id;
    final Image image;
    private final Aeron aeron;
    private final long madeNs;
    private long registrationId;
    private ExclusivePublication publication;
    private boolean wasConnected;
    private boolean failed;
    long lastUsedNs;

    PayloadPair(
            final StreamPair kind,
            final Image image,
            final Aeron aeron,
            final String endpoint,
            final long nowNs) {
        this.id = image.correlationId();
        this.image = image;
        this.aeron = aeron;
        this.madeNs = nowNs;
        this.lastUsedNs = nowNs;
        try {
            registrationId =
                    aeron.asyncAddExclusivePublication(
                            PayloadChannels.answerPublication(kind, endpoint, image),
                            kind.toClient);
        } catch (final RuntimeException ignored) {
            failed = true; // a caller without a response channel gets no response
        }
    }

    /** Returns false if the send should be retried, or true if it succeeded or never can. */
    boolean send(final long nowNs, final DirectBuffer buffer, final int length) {
        lastUsedNs = nowNs;
        if (failed || image.isClosed()) {
            return true;
        }
        if (!isOpen()) {
            return failed;
        }
        final long position = publication.offer(buffer, 0, length, PayloadChannels.WORKER_VERSION);
        if (position > 0) {
            wasConnected = true;
            return true;
        }
        if (position == Publication.NOT_CONNECTED) {
            return wasConnected || nowNs - madeNs > CONNECT_NS;
        }
        return position == Publication.CLOSED || position == Publication.MAX_POSITION_EXCEEDED;
    }

    /** Returns false only if a send would meet back pressure. */
    boolean hasRoom() {
        return publication == null
                || publication.availableWindow() > 0
                || !publication.isConnected();
    }

    void close() {
        CloseHelper.quietClose(publication);
        if (publication == null && !failed) {
            aeron.asyncRemovePublication(registrationId);
        }
        failed = true;
    }

    /** Returns whether the response publication, which is added asynchronously, exists yet. */
    private boolean isOpen() {
        if (publication == null) {
            try {
                publication = aeron.getExclusivePublication(registrationId);
            } catch (final RuntimeException ignored) {
                failed = true;
            }
        }
        return publication != null;
    }
}
