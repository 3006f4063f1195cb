package io.berth.link;

import io.berth.authority.Issuer;
import io.berth.authority.MasterKey;
import io.berth.testing.Eventually;
import io.berth.tls.CertificateMarks;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.ServerRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Runs the loops of several processes on the test's thread, with real sockets and a clock that the
 * test moves.
 */
final class LinkRig implements AutoCloseable {
    static final MasterKey MASTER = newMasterKey();
    static final ClusterTls CLUSTER = ClusterTls.pinned(ClusterTls.fingerprint(MASTER.authority()));
    static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    static final Duration DAY = Duration.ofDays(1);
    static final int LONGEST_BODY = 100_000;

    private static final Duration STEP = Duration.ofMillis(250);

    final List<LinkLoop> loops = new ArrayList<>();

    private final ArrayDeque<AutoCloseable> parts = new ArrayDeque<>();
    private final Selector selector;
    private long nowNs;

    /** A frame that has arrived. */
    record Frame(int type, byte[] body) {
        static Frame of(
                final int type, final DirectBuffer buffer, final int offset, final int length) {
            final byte[] body = new byte[length];
            buffer.getBytes(offset, body);
            return new Frame(type, body);
        }
    }

    /** One end of a link, which records what happens to it. */
    static class End implements Dialer.Owner, Link.Handler {
        final List<Frame> frames = new ArrayList<>();
        final List<String> failures = new ArrayList<>();
        Dialer dialer;
        Link link;
        int opened;

        @Override
        public void onOpened(final Link newLink) {
            link = newLink;
            opened++;
        }

        @Override
        public void onFrame(
                final int type, final DirectBuffer buffer, final int offset, final int length) {
            frames.add(Frame.of(type, buffer, offset, length));
        }

        @Override
        public void onFrame(
                final Link from,
                final int type,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            onFrame(type, buffer, offset, length);
        }

        @Override
        public void onFailed(final String reason, final boolean isAbsent) {
            failures.add(reason);
        }

        @Override
        public void onClosed(final Link closed, final String reason) {
            failures.add(reason);
        }
    }

    LinkRig() {
        try {
            selector = own(Selector.open());
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static MasterKey newMasterKey() {
        try {
            return MasterKey.generate();
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static IssuedCertificate certificate(
            final MasterKey master,
            final ServerRole role,
            final Duration life,
            final String... names) {
        try {
            final KeyPair pair = IssuedCertificate.newKeyPair();
            return new IssuedCertificate(
                    pair.getPrivate(),
                    Issuer.issue(
                            master,
                            role,
                            pair.getPublic(),
                            List.of(names),
                            CertificateMarks.NONE,
                            life),
                    master.authority());
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    <T extends AutoCloseable> T own(final T part) {
        parts.push(part);
        return part;
    }

    LinkLoop newLoop() {
        final LinkLoop loop =
                new LinkLoop(
                        new Shared(),
                        () -> nowNs,
                        problem -> {
                            throw new AssertionError(problem);
                        });
        loops.add(own(loop));
        return loop;
    }

    /** Begins to connect from a new loop. */
    End dial(final int port, final LinkTls tls) {
        return dial(newLoop(), port, tls);
    }

    End dial(final LinkLoop loop, final int port, final LinkTls tls) {
        final End end = new End();
        end.dialer =
                own(
                        new Dialer(
                                loop,
                                new InetSocketAddress(LOOPBACK, port),
                                tls,
                                LONGEST_BODY,
                                end));
        end.dialer.dial();
        return end;
    }

    void await(final String what, final BooleanSupplier condition) {
        Eventually.await(Duration.ofSeconds(30), () -> what, this::turn, condition);
    }

    /** Moves the clock in steps, between which all loops run. */
    void pass(final Duration time) {
        for (long step = time.dividedBy(STEP); step > 0; step--) {
            nowNs += STEP.toNanos();
            turn();
            turn();
        }
    }

    void turn() {
        try {
            loops.forEach(LinkLoop::flush);
            selector.select(key -> ((Runnable) key.attachment()).run(), 1);
            List.copyOf(loops).forEach(LinkLoop::poll);
            loops.forEach(LinkLoop::flush);
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(parts);
    }

    private final class Shared implements LinkSelector {
        @Override
        public SelectionKey register(final SocketChannel channel, final Runnable onReady)
                throws ClosedChannelException {
            return channel.register(selector, SelectionKey.OP_READ, onReady);
        }

        @Override
        public void refresh() {}

        @Override
        public void onKeyChanged() {}

        @Override
        public void wake() {
            selector.wakeup();
        }
    }
}
