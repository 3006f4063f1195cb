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
 * The callers' stream pairs of one kind: a subscription at the worker's endpoint, and an Aeron
 * response channel per caller, so that nothing is sent to an address that a caller chooses (rule
 * 41). Above {@code maxPairs} callers, the least recently used is evicted. Not thread safe.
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
     * @param endpoint an IP literal and port; the next port is the responses' control port.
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

    /** Handles new and closed connections and incoming messages. Returns the fragments read. */
    int poll() {
        for (Image image = departed.pollFirst(); image != null; image = departed.pollFirst()) {
            remove(pairs.get(image.correlationId()));
        }
        for (Image image = arrived.pollFirst(); image != null; image = arrived.pollFirst()) {
            add(image);
        }
        return subscription.poll(fragments, FRAGMENT_LIMIT);
    }

    /** Returns the number of connected callers. */
    int pairs() {
        return pairs.size();
    }

    /** Returns the number of callers evicted at the connection limit. */
    long evictions() {
        return evictions;
    }

    /** Returns the number of oversized messages that were dropped during reassembly. */
    long tooLong() {
        return tooLong;
    }

    /** Returns the caller's stream pair of this kind, or null. */
    PayloadPair find(final long replyTo) {
        return pairs.get(replyTo);
    }

    @Override
    public void close() {
        pairs.values().forEach(PayloadPair::close);
        pairs.clear();
        CloseHelper.quietClose(subscription);
    }

    // ---- connections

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
        // Ignore evicted callers, which can no longer receive a response.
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
