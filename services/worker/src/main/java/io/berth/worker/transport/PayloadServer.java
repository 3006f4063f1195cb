package io.berth.worker.transport;

import io.aeron.Aeron;
import io.berth.client.transport.CallerLinks;
import io.berth.client.transport.LocalWorker;
import io.berth.client.transport.MessagePipe;
import io.berth.client.transport.PayloadChannels;
import io.berth.client.transport.StreamPair;
import io.berth.link.LinkLoop;
import io.berth.tls.IssuedCertificate;
import io.berth.worker.protocol.WorkerProtocol;
import java.io.IOException;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** Receives payloads and sends results, small messages before chunks (rule 42). Not thread safe. */
public final class PayloadServer implements AutoCloseable {
    /** The default limit on connected callers. */
    public static final int DEFAULT_MAX_PAIRS = 64;

    private final NanoClock clock;
    private final WorkerProtocol protocol;
    private final PayloadPairs small;
    private final PayloadPairs bulk;
    private final MessagePipe.Reader fromLocal;
    private LocalWorker local = LocalWorker.inOneCycle();
    private long polledLink;
    private final String endpoint;
    private final int maxPairs;

    /** Both are null unless the worker has links. */
    private LinkLoop loop;

    private CallerLinks links;

    /**
     * @param endpoint an IP literal and port; the next port is the responses' control port.
     * @param maxPairs the maximum number of connected callers.
     */
    public PayloadServer(
            final Aeron aeron,
            final WorkerProtocol protocol,
            final NanoClock clock,
            final String endpoint,
            final int maxPairs) {
        this.clock = clock;
        this.protocol = protocol;
        this.endpoint = endpoint;
        this.maxPairs = maxPairs;
        fromLocal =
                (buffer, offset, length, lent) ->
                        protocol.onCallerMessage(
                                clock.nanoTime(), polledLink, buffer, offset, length, lent);
        small = new PayloadPairs(StreamPair.SMALL, aeron, protocol, clock, endpoint, maxPairs);
        bulk = new PayloadPairs(StreamPair.BULK, aeron, protocol, clock, endpoint, maxPairs);
    }

    /** Serves the clients in this process too. */
    public void serve(final LocalWorker clients) {
        local = clients;
    }

    /** Serves callers over links too. */
    public void serve(final LinkLoop payloads, final Supplier<IssuedCertificate> certificate)
            throws IOException {
        links =
                new CallerLinks(
                        payloads,
                        endpoint,
                        certificate,
                        maxPairs,
                        (replyTo, buffer, offset, length) ->
                                protocol.onCallerMessage(
                                        clock.nanoTime(), replyTo, buffer, offset, length));
        loop = payloads;
    }

    /** Handles the messages that have come over links, and returns the work count. */
    public int pollLinks() {
        return loop == null ? 0 : loop.poll();
    }

    public void flushLinks() {
        if (loop != null) {
            loop.flush();
        }
    }

    /** Handles the messages that have come over Aeron, and returns the number of fragments read. */
    public int poll() {
        return small.poll() + bulk.poll();
    }

    /** Handles the messages of the clients in this process. Returns the number that have more. */
    public int pollLocal() {
        if (local.workerId != protocol.workerId()) {
            local.workerId = protocol.workerId();
        }
        int unfinished = 0;
        for (final LocalWorker.Link link : local.links()) {
            polledLink = link.id;
            link.toWorker.poll(fromLocal);
            unfinished += link.toWorker.hasMore() ? 1 : 0;
        }
        return unfinished;
    }

    /** Returns the number of connected callers. */
    public int pairs() {
        return small.pairs() + local.links().length + (links == null ? 0 : links.callers());
    }

    /** Returns the number of callers evicted at the connection limit. */
    public long evictions() {
        return small.evictions() + (links == null ? 0 : links.evictions());
    }

    /** Returns the number of oversized messages that were dropped during reassembly. */
    long tooLong() {
        return small.tooLong() + bulk.tooLong();
    }

    static boolean isLocal(final long replyTo) {
        return replyTo < 0;
    }

    boolean send(final long replyTo, final DirectBuffer message, final int length) {
        return send(replyTo, message, length, null);
    }

    boolean send(
            final long replyTo, final DirectBuffer message, final int length, final byte[] lent) {
        if (CallerLinks.isLink(replyTo)) {
            return links.send(replyTo, message, length);
        }
        for (final LocalWorker.Link link : local.links()) {
            if (link.id == replyTo) {
                return link.toClient.offer(message, length, lent);
            }
        }
        final PayloadPair pair = find(replyTo);
        return pair == null || pair.send(clock.nanoTime(), message, length);
    }

    boolean takesChunks(final long replyTo) {
        final PayloadPair pair = find(replyTo);
        return pair == null
                ? isLocal(replyTo) || CallerLinks.isLink(replyTo)
                : PayloadChannels.versionOf(pair.image) > 1;
    }

    boolean hasRoomFor(final long replyTo) {
        if (CallerLinks.isLink(replyTo)) {
            return links.hasRoom(replyTo);
        }
        final PayloadPair pair = find(replyTo);
        return pair == null || pair.hasRoom();
    }

    @Override
    public void close() {
        CloseHelper.quietClose(links);
        small.close();
        bulk.close();
    }

    private PayloadPair find(final long replyTo) {
        final PayloadPair pair = small.find(replyTo);
        return pair == null ? bulk.find(replyTo) : pair;
    }
}
