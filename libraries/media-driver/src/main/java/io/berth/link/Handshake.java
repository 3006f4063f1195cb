package io.berth.link;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.agrona.CloseHelper;

/**
 * One attempt to establish a link. It runs on the thread of {@link Handshakes} until it is over.
 */
final class Handshake {
    /** A new connection replaces one that TCP would retry only after a growing pause. */
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(10);

    private final LinkTls tls;
    private final InetSocketAddress remote;
    private final Consumer<Handshake> onOver;
    private SocketChannel channel;
    private SelectionKey key;
    private SSLEngine engine;
    private ByteBuffer in;
    private ByteBuffer out;
    private boolean isConnected;
    private boolean isOver;
    private X509Certificate[] clientChain;
    private String failure;
    private long beganNs;
    private volatile long dueNs;
    private volatile boolean isAbandoned;

    /** Prepares to connect after a delay. */
    Handshake(
            final LinkTls tls,
            final InetSocketAddress remote,
            final long delayNs,
            final Consumer<Handshake> onOver) {
        this.tls = tls;
        this.remote = remote;
        this.onOver = onOver;
        dueNs = System.nanoTime() + delayNs;
    }

    /** Takes over a connection that a listener has accepted. */
    void accept(final SocketChannel accepted, final Selector selector) {
        channel = accepted;
        beganNs = System.nanoTime();
        try {
            watch(selector, SelectionKey.OP_READ);
            onConnected();
        } catch (final IOException problem) {
            fail(problem);
        }
    }

    /** Begins or ends the attempt if that is due. Returns the time until the next call. */
    long check(final Selector selector) {
        if (isAbandoned) {
            fail(new IOException("the link is no longer needed"));
        } else if (System.nanoTime() - dueNs < 0) {
            return dueNs - System.nanoTime();
        } else if (channel == null) {
            connect(selector);
        } else {
            // This thread may have been busy while the response arrived.
            advance();
            if (System.nanoTime() - dueNs >= 0) {
                fail(
                        new SocketTimeoutException(
                                isConnected
                                        ? "the TLS handshake timed out"
                                        : "it does not respond"));
            }
        }
        return CONNECT_NS;
    }

    private void connect(final Selector selector) {
        try {
            dueNs = System.nanoTime() + CONNECT_NS;
            channel = SocketChannel.open();
            watch(selector, SelectionKey.OP_CONNECT);
            channel.connect(remote);
            advance();
        } catch (final IOException | RuntimeException problem) {
            fail(problem);
        }
    }

    private void watch(final Selector selector, final int events) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true)
                .setOption(StandardSocketOptions.SO_KEEPALIVE, true)
                .configureBlocking(false);
        key = channel.register(selector, events, (Runnable) this::advance);
    }

    private void onConnected() {
        isConnected = true;
        dueNs = System.nanoTime() + LIMIT_NS;
    }

    private void advance() {
        try {
            if (isOver || isAbandoned) {
                return;
            }
            if (!isConnected && channel.finishConnect()) {
                // TCP can connect a socket to itself if the port is free and ephemeral.
                if (channel.getLocalAddress().equals(remote)) {
                    throw new ConnectException("Connection refused");
                }
                onConnected();
            }
            if (isConnected && negotiate()) {
                finish();
            }
        } catch (final SSLException problem) {
            sendAlert();
            fail(problem);
        } catch (final IOException | RuntimeException problem) {
            fail(problem);
        }
    }

    /** Continues as far as the socket allows, and returns whether the handshake is complete. */
    private boolean negotiate() throws IOException {
        if (in == null) {
            in = ByteBuffer.allocate(LinkLoop.RECORD_LENGTH);
            out = ByteBuffer.allocate(2 * LinkLoop.RECORD_LENGTH);
        }
        // The second read finds a peer that has given up, before its cryptography is done in vain.
        if (channel.read(in) < 0 || channel.read(in) < 0) {
            explainEnd();
        }
        if (engine == null) {
            engine = tls.newEngine();
            engine.beginHandshake();
        }
        boolean needsInput = false;
        while (!needsInput && isNegotiating() && out.remaining() >= LinkLoop.RECORD_LENGTH) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> isComplete(engine.wrap(ByteBuffer.allocate(0), out));
                default -> needsInput = !unwrap();
            }
        }
        channel.write(out.flip());
        final boolean mustWrite = out.compact().position() > 0 || !needsInput && isNegotiating();
        key.interestOps(mustWrite ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
        return !mustWrite && !isNegotiating();
    }

    private boolean isNegotiating() {
        return engine.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING;
    }

    /** Throws the server's alert, if it sent one before it closed the connection. */
    private void explainEnd() throws IOException {
        if (engine != null && engine.getUseClientMode()) {
            unwrap();
        }
        throw new EOFException("it closed the connection during the TLS handshake");
    }

    private boolean unwrap() throws IOException {
        try {
            return isComplete(engine.unwrap(in.flip(), Handshakes.SCRATCH.clear()));
        } finally {
            in.compact();
        }
    }

    private static boolean isComplete(final SSLEngineResult result) throws SSLException {
        return switch (result.getStatus()) {
            case OK -> true;
            case BUFFER_UNDERFLOW -> false;
            default -> throw new SSLException("the TLS handshake ended with " + result.getStatus());
        };
    }

    private void finish() throws IOException {
        if (engine.getUseClientMode()) {
            tls.check((X509Certificate) engine.getSession().getPeerCertificates()[0]);
        } else {
            clientChain = validClientChain();
        }
        key.cancel();
        isOver = true;
        onOver.accept(this);
    }

    private X509Certificate[] validClientChain() {
        try {
            final Certificate[] chain = engine.getSession().getPeerCertificates();
            // A resumed session may outlive its certificate.
            ((X509Certificate) chain[0]).checkValidity();
            return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
        } catch (final SSLPeerUnverifiedException | CertificateException none) {
            return null;
        }
    }

    private void sendAlert() {
        try {
            if (engine != null) {
                engine.wrap(ByteBuffer.allocate(0), out);
                channel.write(out.flip());
            }
        } catch (final IOException ignored) {
            // The peer then sees only a closed connection.
        }
    }

    void fail(final Exception problem) {
        if (!isOver) {
            isOver = true;
            failure = problem.getMessage() == null ? problem.toString() : problem.getMessage();
            for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
                failure = cause instanceof CertificateException ? cause.getMessage() : failure;
            }
            discard();
            onOver.accept(this);
        }
    }

    /** Closes the socket. Once the attempt is over, any thread may call this. */
    void discard() {
        CloseHelper.quietClose(channel);
    }

    /** Ends the attempt soon. Thread-safe. */
    void abandon() {
        isAbandoned = true;
        Handshakes.wake();
    }

    /** Ends the delay before the connection. Runs on the thread of the handshakes. */
    void hurry() {
        if (channel == null) {
            dueNs = System.nanoTime();
        }
    }

    boolean isOver() {
        return isOver;
    }

    /** Returns why the attempt has failed, or null. */
    String failure() {
        return failure;
    }

    /** Returns whether something accepted the TCP connection. */
    boolean wasConnected() {
        return isConnected;
    }

    long ageNs() {
        return System.nanoTime() - beganNs;
    }

    /** Returns the certificates of the node that has connected, or null for any other peer. */
    X509Certificate[] clientChain() {
        return clientChain;
    }

    SocketChannel channel() {
        return channel;
    }

    SSLEngine engine() {
        return engine;
    }

    InetSocketAddress remote() {
        return remote;
    }

    /** Returns the records that have arrived behind the handshake's. */
    ByteBuffer unread() {
        return in.flip();
    }
}
