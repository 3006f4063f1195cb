package io.berth.worker.transport;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.berth.client.transport.BoundedAssembler;
import io.berth.client.transport.PayloadChannels;
import io.berth.client.transport.StreamPair;
import io.berth.worker.protocol.WorkerProtocol;
import java.util.ArrayDeque;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * The pairs of streams of one kind: a subscription at the worker's endpoint and, for each caller, a
 * response channel, so that nothing is ever sent to an address that a caller names (rule 41). At
 * most {@code maxPairs} callers at a time; the least recently used makes room. One thread.
 */
final class PayloadPairs implements AutoCloseable {
    private static final int FRAGMENT_LIMIT = 32;

    private final StreamPair kind;
    private final Aeron aeron;
    private final WorkerProtocol protocol;
    private final NanoClock clock;
    private final String endpoint;
    private final int maxPairs;
    private final Subscription subscription;
    private final BoundedAssembler assembler =
            new BoundedAssembler(this::onMessage, this::onTooLong);
    private final FragmentHandler fragments = this::onFragment;
    private final ArrayDeque<Image> arrived = new ArrayDeque<>();
    private final ArrayDeque<Image> departed = new ArrayDeque<>();
    private final Long2ObjectHashMap<PayloadPair> pairs = new Long2ObjectHashMap<>();

    private long evictions;
    private long tooLong;

    /**
     * @param endpoint IP literal and port; the next port is the control port of the answers.
     * @param maxPairs callers at a time.
     */
    PayloadPairs(
            final StreamPair kind,
            final Aeron aeron,
            final WorkerProtocol protocol,
            final NanoClock clock,
            final String endpoint,
            final int maxPairs) {
        this.kind = kind;
        this.aeron = aeron;
        this.maxPairs = maxPairs;
        this.protocol = protocol;
        this.clock = clock;
        this.endpoint = endpoint;
        subscription =
                aeron.addSubscription(
                        PayloadChannels.runSubscription(endpoint),
                        kind.toWorker,
                        arrived::addLast,
                        departed::addLast);
    }

    /** Takes what has arrived. @return how much that was. */
    int poll() {
        for (Image image = departed.pollFirst(); image != null; image = departed.pollFirst()) {
            remove(pairs.get(image.correlationId()));
        }
        for (Image image = arrived.pollFirst(); image != null; image = arrived.pollFirst()) {
            add(image);
        }
        return subscription.poll(fragments, FRAGMENT_LIMIT);
    }

    /**
     * @return callers that have a way back.
     */
    int pairs() {
        return pairs.size();
    }

    /**
     * @return callers that had to make room for others.
     */
    long evictions() {
        return evictions;
    }

    /**
     * @return messages given up in the middle, as no message is that long.
     */
    long tooLong() {
        return tooLong;
    }

    /** Null: that caller has none of these. */
    PayloadPair find(final long replyTo) {
        return pairs.get(replyTo);
    }

    @Override
    public void close() {
        pairs.values().forEach(PayloadPair::close);
        pairs.clear();
        CloseHelper.quietClose(subscription);
    }

    // ---- callers come and go

    private void add(final Image image) {
        if (image.isClosed()) {
            return;
        }
        if (pairs.size() >= maxPairs) {
            evictLeastRecentlyUsed();
        }
        pairs.put(
                image.correlationId(),
                new PayloadPair(kind, image, aeron, endpoint, clock.nanoTime()));
    }

    private void evictLeastRecentlyUsed() {
        PayloadPair oldest = null;
        for (final PayloadPair pair : pairs.values()) {
            if (oldest == null || pair.lastUsedNs - oldest.lastUsedNs < 0) {
                oldest = pair;
            }
        }
        if (oldest != null) {
            evictions++;
            oldest.image.reject("too many callers: closing the least recently used connection");
            remove(oldest);
        }
    }

    private void remove(final PayloadPair pair) {
        if (pair != null) {
            pair.close();
            pairs.remove(pair.id);
            assembler.freeSession(pair.image.sessionId());
        }
    }

    // ---- messages

    private void onFragment(
            final DirectBuffer buffer, final int offset, final int length, final Header header) {
        // Who had to make room is not heard any more: there is no way back to it.
        if (pairs.containsKey(((Image) header.context()).correlationId())) {
            assembler.onFragment(buffer, offset, length, header);
        }
    }

    private void onTooLong() {
        tooLong++;
        protocol.onMalformed();
    }

    private void onMessage(
            final DirectBuffer buffer, final int offset, final int length, final Header header) {
        final long nowNs = clock.nanoTime();
        final long replyTo = ((Image) header.context()).correlationId();
        final PayloadPair pair = pairs.get(replyTo);
        if (pair != null) {
            pair.lastUsedNs = nowNs;
        }
        protocol.onCallerMessage(nowNs, replyTo, buffer, offset, length);
    }
}
