package io.berth.link;

import io.berth.tls.CertificateMarks;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** An established link. No method blocks, and all run on the thread of its {@link LinkLoop}. */
public final class Link {
    /** A link with this many bytes waiting is full. The socket's own buffer holds more. */
    private static final int FULL_LENGTH = 64 << 10;

    /** This many bytes are written without waiting for the end of the turn. */
    private static final int BATCH_LENGTH = 48 << 10;

    /** A link whose peer takes no byte for this long is closed. */
    private static final long BLOCKED_LIMIT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

    private final LinkLoop loop;
    private final SocketChannel channel;
    private final SSLEngine engine;
    private final InetSocketAddress remote;
    private final X509Certificate nodesAuthority;
    private final String nodesHolder;
    private final boolean isBetweenNodes;
    private final SelectionKey key;
    private final FrameReader frames;
    private final ByteQueue partialRecord = new ByteQueue();
    private final ByteQueue outgoing = new ByteQueue();
    private final ByteQueue unwritten = new ByteQueue();
    private Handler handler;
    private boolean isOpen = true;
    private boolean isReady;
    private boolean isUnflushed;
    private boolean isHeld;
    private int framesRead;
    private long heardNs;
    private long wroteNs;
    private long askedNs = Long.MAX_VALUE;

    /** Receives a link's frames. A body is valid only during the call. */
    public interface Handler {
        void onFrame(Link link, int type, DirectBuffer buffer, int offset, int length);

        /** Is called once, in a later poll than the close. */
        void onClosed(Link link, String reason);
    }

    Link(final LinkLoop loop, final Handshake done, final int longestBody, final Handler handler)
            throws IOException {
        this.loop = loop;
        this.handler = handler;
        channel = done.channel();
        engine = done.engine();
        remote = done.remote();
        final X509Certificate[] chain = done.clientChain();
        nodesAuthority = chain == null ? null : chain[chain.length - 1];
        nodesHolder = chain == null ? "" : CertificateMarks.of(chain[0]).holder();
        isBetweenNodes =
                isOfNode()
                        || engine.getUseClientMode()
                                && engine.getSession().getLocalCertificates() != null;
        frames = new FrameReader(longestBody, this::onFrame);
        heardNs = loop.runningNs();
        final ByteBuffer early = done.unread();
        partialRecord.withRoomFor(early.remaining()).put(early);
        key = loop.selector.register(channel, this::onReady);
        loop.onOpened(this);
        onReady();
    }

    public void handler(final Handler next) {
        handler = next;
    }

    public InetSocketAddress remote() {
        return remote;
    }

    /** Returns whether the peer that opened this link has shown a node's certificate. */
    boolean isOfNode() {
        return nodesAuthority != null;
    }

    /**
     * Returns whether a node has opened this link with a certificate that has lost its validity
     * since.
     */
    boolean isDisownedBy(final IssuedCertificate own) {
        return isOfNode() && own.disowns(nodesAuthority, nodesHolder);
    }

    boolean isBetweenNodes() {
        return isBetweenNodes;
    }

    public boolean isOpen() {
        return isOpen;
    }

    public boolean hasRoom() {
        return isOpen && outgoing.length() < FULL_LENGTH;
    }

    /** Returns the running time since bytes last arrived. */
    public long silentNs() {
        return loop.runningNs() - heardNs;
    }

    /** Returns whether a frame has been sent since bytes last arrived. */
    boolean isUnanswered() {
        return askedNs != Long.MAX_VALUE;
    }

    /** Returns the running time since the first such frame, or 0. */
    long unansweredNs() {
        return isUnanswered() ? loop.runningNs() - askedNs : 0;
    }

    /** Queues a frame, and returns false if the link is full or closed. */
    public boolean send(
            final int type, final DirectBuffer body, final int offset, final int length) {
        final ByteBuffer frame = begin(type, length);
        if (frame != null) {
            body.getBytes(offset, frame, length);
        }
        return frame != null;
    }

    /**
     * Like {@link #send}, for a frame that can wait for the next one, for up to {@link
     * LinkLoop#HOLD_NS}. It needs no response, so it is no reason to test the link.
     */
    public boolean hold(
            final int type, final DirectBuffer body, final int offset, final int length) {
        final ByteBuffer frame = append(type, length);
        if (frame != null) {
            body.getBytes(offset, frame, length);
            if (!isUnflushed && !isHeld) {
                isHeld = true;
                loop.onHeld(this);
            }
        }
        return frame != null;
    }

    /**
     * Queues a frame's header. Returns the little-endian buffer into which the caller must put
     * exactly the body, or null if the link is full or closed.
     */
    public ByteBuffer begin(final int type, final int length) {
        final ByteBuffer frame = append(type, length);
        if (frame != null) {
            if (!isUnflushed) {
                isUnflushed = true;
                loop.onUnflushed(this);
            }
            askedNs = Math.min(askedNs, loop.runningNs());
        }
        return frame;
    }

    private ByteBuffer append(final int type, final int length) {
        if (outgoing.length() >= BATCH_LENGTH && unwritten.length() == 0) {
            flush();
        }
        return hasRoom()
                ? outgoing.withRoomFor(FrameReader.HEADER_LENGTH + length)
                        .putInt(FrameReader.header(type, length))
                : null;
    }

    /** Closes the socket at once. Frames that are still queued are lost. */
    public void close(final String reason) {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        // The JDK closes a registered socket only in the next select.
        CloseHelper.quietCloseAll(channel::shutdownOutput, channel);
        loop.selector.onKeyChanged();
        loop.onClosed(this);
        loop.execute(
                () -> {
                    if (!loop.isClosed()) {
                        handler.onClosed(this, reason);
                    }
                });
    }

    /** Returns the bytes of memory that this link's own buffers hold. */
    int capacity() {
        return frames.capacity()
                + partialRecord.capacity()
                + outgoing.capacity()
                + unwritten.capacity();
    }

    private void onReady() {
        if (!isReady) {
            isReady = true;
            loop.onReady(this);
        }
    }

    /** Reads once, so that a busy link delays no other. Returns the work count. */
    int serve() {
        isReady = false;
        framesRead = 0;
        final boolean wasBlocked = unwritten.length() > 0;
        try {
            if (isOpen) {
                read();
            }
        } catch (final IOException failure) {
            close(String.valueOf(failure.getMessage()));
        } catch (final RuntimeException problem) {
            // The rest of the bytes is lost, so later frames could not be found.
            close(problem.toString());
            throw problem;
        }
        if (wasBlocked) {
            flush();
        }
        return framesRead + (wasBlocked && unwritten.length() == 0 ? 1 : 0);
    }

    private void read() throws IOException {
        final ByteBuffer records = loop.received.clear();
        if (partialRecord.length() > 0) {
            records.put(partialRecord.buffer().flip());
            partialRecord.buffer().clear();
        }
        final boolean isOver = channel.read(records) < 0;
        records.flip();
        while (isOpen && records.hasRemaining() && decrypt(records)) {
            heardNs = loop.runningNs();
            askedNs = Long.MAX_VALUE;
            if (!frames.read(loop.decrypted.array(), loop.decrypted.position())) {
                throw new IOException("it sent a frame that is too long");
            }
        }
        if (isOver) {
            throw new EOFException("it has closed the link");
        }
        if (records.hasRemaining()) {
            partialRecord.withRoomFor(records.remaining()).put(records);
        }
    }

    /** Decrypts one record, and returns false if it is incomplete. */
    private boolean decrypt(final ByteBuffer records) throws IOException {
        final SSLEngineResult result = engine.unwrap(records, loop.decrypted.clear());
        if (result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW) {
            return false;
        }
        require(result);
        // After the handshake, TLS itself sends only tickets and updates of its keys.
        for (Runnable task = engine.getDelegatedTask();
                task != null;
                task = engine.getDelegatedTask()) {
            task.run();
        }
        if (engine.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP) {
            if (unwritten.length() > 2 * FULL_LENGTH) {
                throw new SSLException("it updates its keys, but does not read");
            }
            require(engine.wrap(NO_BYTES, loop.encrypted.clear()));
            write(loop.encrypted.flip());
        }
        return true;
    }

    private static void require(final SSLEngineResult result) throws SSLException {
        if (result.getStatus() != SSLEngineResult.Status.OK) {
            throw new SSLException("TLS has ended with the status " + result.getStatus());
        }
    }

    private void onFrame(
            final int type, final DirectBuffer buffer, final int offset, final int length) {
        if (type == FrameType.PING) {
            begin(FrameType.PONG, 0);
        } else if (type != FrameType.PONG && isOpen) {
            framesRead++;
            handler.onFrame(this, type, buffer, offset, length);
        }
    }

    void flushQueued() {
        isUnflushed = false;
        if (isHeld) {
            isHeld = false;
            loop.onReleased(this);
        }
        if (unwritten.length() == 0) {
            flush();
        }
    }

    private void flush() {
        try {
            if (isOpen && unwritten.length() > 0) {
                writeBacklog();
            }
            if (isOpen && outgoing.length() > 0 && unwritten.length() == 0) {
                final ByteBuffer plain = outgoing.buffer().flip();
                try {
                    while (plain.hasRemaining() && unwritten.length() == 0) {
                        write(encrypt(plain));
                    }
                } finally {
                    plain.compact();
                }
            }
        } catch (final IOException failure) {
            close(String.valueOf(failure.getMessage()));
        }
    }

    private ByteBuffer encrypt(final ByteBuffer plain) throws SSLException {
        final ByteBuffer records = loop.encrypted.clear();
        while (plain.hasRemaining() && records.remaining() >= LinkLoop.RECORD_LENGTH) {
            require(engine.wrap(plain, records));
        }
        return records.flip();
    }

    private void write(final ByteBuffer records) throws IOException {
        if (unwritten.length() == 0) {
            channel.write(records);
            wroteNs = loop.runningNs();
        }
        if (records.hasRemaining()) {
            unwritten.withRoomFor(records.remaining()).put(records);
            watch(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
        }
    }

    private void writeBacklog() throws IOException {
        final ByteBuffer backlog = unwritten.buffer().flip();
        try {
            if (channel.write(backlog) > 0) {
                wroteNs = loop.runningNs();
            }
        } finally {
            backlog.compact();
        }
        if (unwritten.length() == 0) {
            watch(SelectionKey.OP_READ);
        }
    }

    private void watch(final int events) {
        if (key.isValid()) {
            key.interestOps(events);
            loop.selector.onKeyChanged();
        }
    }

    void tick() {
        frames.trim();
        partialRecord.trim();
        outgoing.trim();
        unwritten.trim();
        if (unwritten.length() > 0 && loop.runningNs() - wroteNs > BLOCKED_LIMIT_NS) {
            close("it has stopped reading");
        }
    }

    /** Returns the fingerprint of the CA of this end, which must be a node. */
    byte[] ownAuthority() {
        final Certificate[] chain = engine.getSession().getLocalCertificates();
        return ClusterTls.fingerprint((X509Certificate) chain[chain.length - 1]);
    }
}
