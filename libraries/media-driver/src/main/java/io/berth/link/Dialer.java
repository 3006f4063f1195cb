package io.berth.link;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Opens a link to one address, and replaces it if it falls silent. After a partition, TCP would
 * resend only after a pause that has grown with the partition, so a new connection is faster. The
 * old link stays until the new one is ready, because its peer may only be busy. Runs on the loop.
 */
public final class Dialer implements AutoCloseable {
    private static final long PING_AFTER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPLACE_AFTER_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long LONGEST_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final LinkLoop loop;
    private final InetSocketAddress address;
    private final LinkTls tls;
    private final int longestBody;
    private final Owner owner;
    private final Link.Handler handler = new Handler();
    private Link link;
    private Handshake attempt;

    private long pauseNs;
    private long attemptNs;
    private boolean hasBeenOpen;
    private boolean isClosed;

    /** Learns what happens to the link. */
    public interface Owner {
        /** A new link is open, and needs its HELLO. */
        void onOpened(Link link);

        void onFrame(int type, DirectBuffer buffer, int offset, int length);

        /**
         * An attempt has failed, or the link has closed.
         *
         * @param isAbsent whether nothing accepted the TCP connection.
         */
        void onFailed(String reason, boolean isAbsent);
    }

    public Dialer(
            final LinkLoop loop,
            final InetSocketAddress address,
            final LinkTls tls,
            final int longestBody,
            final Owner owner) {
        this.loop = loop;
        this.address = address;
        this.tls = tls;
        this.longestBody = longestBody;
        this.owner = owner;
    }

    /** Returns the open link, or null. */
    public Link link() {
        return link != null && link.isOpen() ? link : null;
    }

    /** Begins an attempt, unless there is a link or an attempt. Failures delay it. */
    public void dial() {
        if (link == null) {
            begin();
        }
    }

    /** Skips the pause after a failure, because the peer has shown that it is back. */
    void hurry() {
        if (attempt != null) {
            final Handshake waiting = attempt;
            Handshakes.execute(thread -> waiting.hurry());
        }
    }

    /**
     * Tests the link. Call it in each tick.
     *
     * @param idleNs a link without traffic is tested after this time.
     * @param limitNs a link that does not respond for this long is closed.
     */
    public void tick(final long idleNs, final long limitNs) {
        if (link() == null) {
            return;
        }
        final long unansweredNs = link.unansweredNs();
        if (unansweredNs >= limitNs) {
            link.close("it does not respond");
        } else if (unansweredNs >= REPLACE_AFTER_NS) {
            begin();
        } else {
            abandon();
            // Most frames need no response, so only a test shows that the peer is gone.
            if (unansweredNs >= PING_AFTER_NS
                    || !link.isUnanswered() && link.silentNs() >= idleNs) {
                link.begin(FrameType.PING, 0);
            }
        }
    }

    private void begin() {
        if (attempt == null && !isClosed) {
            // An attempt that has timed out has already paused.
            final long delayNs = Math.max(0, pauseNs - (System.nanoTime() - attemptNs));
            final Handshake next =
                    new Handshake(tls, address, delayNs, over -> loop.execute(() -> onOver(over)));
            attempt = next;
            attemptNs = System.nanoTime() + delayNs;
            pauseNs = jittered(Math.min(Math.max(2 * pauseNs, FIRST_PAUSE_NS), LONGEST_PAUSE_NS));
            Handshakes.execute(thread -> thread.add(next));
        }
    }

    private static long jittered(final long durationNs) {
        return durationNs - ThreadLocalRandom.current().nextLong(durationNs / 4);
    }

    private void abandon() {
        if (attempt != null) {
            attempt.abandon();
            attempt = null;
        }
    }

    private void onOver(final Handshake over) {
        if (loop.isClosed() || over != attempt) {
            over.discard();
            return;
        }
        attempt = null;
        try {
            if (over.failure() == null) {
                open(over);
            } else if (link == null) {
                // A peer whose process has ended needs seconds to return, and a whole fleet dials
                // it.
                pauseNs =
                        hasBeenOpen && !over.wasConnected() ? jittered(LONGEST_PAUSE_NS) : pauseNs;
                owner.onFailed(over.failure(), !over.wasConnected());
            }
        } catch (final IOException failure) {
            over.discard();
            owner.onFailed(failure.toString(), false);
        }
    }

    private void open(final Handshake done) throws IOException {
        final Link older = link;
        hasBeenOpen = true;
        link = new Link(loop, done, longestBody, handler);

        if (older != null) {
            older.close("a new link has replaced it");
        }
        owner.onOpened(link);
    }

    @Override
    public void close() {
        isClosed = true;
        abandon();
        if (link != null) {
            link.flushQueued();
            link.close("it is no longer needed");
            link = null;
        }
    }

    private final class Handler implements Link.Handler {
        @Override
        public void onFrame(
                final Link from,
                final int type,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            pauseNs = Math.min(pauseNs, FIRST_PAUSE_NS);
            abandon();
            owner.onFrame(type, buffer, offset, length);
        }

        @Override
        public void onClosed(final Link closed, final String reason) {
            if (closed == link) {
                link = null;
                owner.onFailed(reason, false);
            }
        }
    }
}
