package io.berth.front.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;

/**
 * Starts TLS if a connection's first bytes are a TLS handshake. Plain connections stay open, so
 * that health checks work and other requests get an error that explains the problem.
 */
final class TlsDetector extends OptionalSslHandler {
    private final Executor handshakes;
    private final Runnable onTls;

    /** {@code handshakes} runs the handshake cryptography, which would stall the event loop. */
    TlsDetector(final SslContext context, final Executor handshakes, final Runnable onTls) {
        super(context);
        this.handshakes = handshakes;
        this.onTls = onTls;
    }

    @Override
    protected SslHandler newSslHandler(
            final ChannelHandlerContext channel, final SslContext context) {
        onTls.run();
        return context.newHandler(channel.alloc(), handshakes);
    }
}
