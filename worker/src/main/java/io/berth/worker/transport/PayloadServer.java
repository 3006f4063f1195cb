package io.berth.worker.transport;

import io.aeron.Aeron;
import io.berth.client.transport.PayloadChannels;
import io.berth.client.transport.StreamPair;
import io.berth.worker.protocol.WorkerProtocol;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** Takes payloads and gives results, small messages before chunks (rule 42). One thread. */
public final class PayloadServer implements AutoCloseable {
    /** Callers at a time, by default. */
    public static final int DEFAULT_MAX_PAIRS = 64;

    private final NanoClock clock;
    private final PayloadPairs small;
    private final PayloadPairs bulk;

    /**
     * @param endpoint IP literal and port; the next port is the control port of the answers.
     * @param maxPairs callers at a time.
     */
    public PayloadServer(
            final Aeron aeron,
            final WorkerProtocol protocol,
            final NanoClock clock,
            final String endpoint,
            final int maxPairs) {
        this.clock = clock;
        small = new PayloadPairs(StreamPair.SMALL, aeron, protocol, clock, endpoint, maxPairs);
        bulk = new PayloadPairs(StreamPair.BULK, aeron, protocol, clock, endpoint, maxPairs);
    }

    /** Takes what has arrived. @return how much that was. */
    public int poll() {
        return small.poll() + bulk.poll();
    }

    /** Callers that have a way back. */
    public int pairs() {
        return small.pairs();
    }

    /** Callers that had to make room for others. */
    public long evictions() {
        return small.evictions();
    }

    /** Messages given up in the middle, as no message is that long. */
    long tooLong() {
        return small.tooLong() + bulk.tooLong();
    }

    boolean send(final long replyTo, final DirectBuffer message, final int length) {
        final PayloadPair pair = find(replyTo);
        return pair == null || pair.send(clock.nanoTime(), message, length);
    }

    boolean takesChunks(final long replyTo) {
        final PayloadPair pair = find(replyTo);
        return pair != null && PayloadChannels.versionOf(pair.image) > 1;
    }

    boolean hasRoomFor(final long replyTo) {
        final PayloadPair pair = find(replyTo);
        return pair == null || pair.hasRoom();
    }

    @Override
    public void close() {
        small.close();
        bulk.close();
    }

    private PayloadPair find(final long replyTo) {
        final PayloadPair pair = small.find(replyTo);
        return pair == null ? bulk.find(replyTo) : pair;
    }
}
