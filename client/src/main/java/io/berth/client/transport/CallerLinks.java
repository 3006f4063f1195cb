package io.berth.client.transport;

import io.berth.link.FrameType;
import io.berth.link.Link;
import io.berth.link.LinkListener;
import io.berth.link.LinkLoop;
import io.berth.link.LinkTls;
import io.berth.tls.IssuedCertificate;
import java.io.IOException;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * A worker's end of its callers' links. Above the limit of a kind, the least recently used is
 * closed. Single-threaded.
 */
public final class CallerLinks implements AutoCloseable {
    /** The IDs of links begin here, far above those of Aeron's streams. */
    private static final long FIRST_ID = 1L << 62;

    /** The index of the links that have not stated their kind yet. */
    private static final int UNKNOWN = StreamPair.values().length;

    private final Long2ObjectHashMap<Caller> callers = new Long2ObjectHashMap<>();
    private final int[] counts = new int[UNKNOWN + 1];
    private final int most;
    private final Handler handler;
    private final LinkListener listener;
    private long nextId = FIRST_ID;
    private long uses;
    private long evictions;

    /** Receives a message, which is valid only during the call. */
    public interface Handler {
        void onMessage(long replyTo, DirectBuffer buffer, int offset, int length);
    }

    /**
     * Listens at the endpoint's port for links. {@code certificate} may supply null for a while.
     */
    public CallerLinks(
            final LinkLoop loop,
            final String endpoint,
            final Supplier<IssuedCertificate> certificate,
            final int most,
            final Handler handler)
            throws IOException {
        this.most = most;
        this.handler = handler;
        listener =
                new LinkListener(
                        PayloadChannels.linkAddress(endpoint),
                        loop,
                        LinkTls.ofWorker(certificate),
                        PayloadChannels.MAX_MESSAGE_LENGTH,
                        link -> new Caller(link).join(UNKNOWN));
    }

    public static boolean isLink(final long replyTo) {
        return replyTo >= FIRST_ID;
    }

    /** Returns false if the send should be retried, or true if it succeeded or never can. */
    public boolean send(final long replyTo, final DirectBuffer message, final int length) {
        final Caller caller = callers.get(replyTo);
        return caller == null
                || caller.link.send(FrameType.MESSAGE, message, 0, length)
                || !caller.link.isOpen();
    }

    /** Returns false only if a send would have to be retried. */
    public boolean hasRoom(final long replyTo) {
        final Caller caller = callers.get(replyTo);
        return caller == null || caller.link.hasRoom() || !caller.link.isOpen();
    }

    public int callers() {
        return counts[StreamPair.SMALL.ordinal()];
    }

    public long evictions() {
        return evictions;
    }

    private void evictOne(final int kind) {
        Caller oldest = null;
        for (final Caller caller : callers.values()) {
            if (caller.kind == kind && (oldest == null || caller.lastUse < oldest.lastUse)) {
                oldest = caller;
            }
        }
        evictions += kind == StreamPair.SMALL.ordinal() ? 1 : 0;
        oldest.leave();
        oldest.link.close("this worker has too many callers");
    }

    /** The loop closes the links. */
    @Override
    public void close() {
        listener.close();
    }

    private final class Caller implements Link.Handler {
        private final long id = nextId++;
        private final Link link;
        private int kind;
        private long lastUse;

        Caller(final Link link) {
            this.link = link;
            link.handler(this);
        }

        void join(final int newKind) {
            if (counts[newKind] >= most) {
                evictOne(newKind);
            }
            kind = newKind;
            lastUse = ++uses;
            counts[kind]++;
            callers.put(id, this);
        }

        void leave() {
            if (callers.remove(id) != null) {
                counts[kind]--;
            }
        }

        @Override
        public void onFrame(
                final Link from,
                final int type,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            if (kind != UNKNOWN) {
                lastUse = ++uses;
                if (type == FrameType.MESSAGE) {
                    handler.onMessage(id, buffer, offset, length);
                }
            } else if (type == FrameType.HELLO
                    && length >= PayloadLink.HELLO_LENGTH
                    && Byte.toUnsignedInt(buffer.getByte(offset + 1)) < UNKNOWN) {
                leave();
                join(buffer.getByte(offset + 1));
                PayloadLink.sendHello(link, kind);
            } else {
                link.close("its first frame is not HELLO");
            }
        }

        @Override
        public void onClosed(final Link closed, final String reason) {
            leave();
        }
    }
}
