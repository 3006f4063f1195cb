package io.berth.front.http;

import io.berth.errors.Errors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Promise;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Starts TLS if a connection's first bytes are a TLS handshake. Plain connections stay open, so
 * that health checks work and other requests get an error that explains the problem.
 */
final class TlsDetector extends ByteToMessageDecoder {
    private static final int RECORD_HEADER = 5;
    private static final int MAX_CLIENT_HELLO = 64 << 10;

    private final Function<String, CompletableFuture<SslContext>> contexts;
    private final Executor handshakes;
    private final Runnable onTls;

    /**
     * @param contexts selects the certificate for the host name that a client sends, or for null.
     * @param handshakes runs the handshake cryptography, which would stall the event loop.
     */
    TlsDetector(
            final Function<String, CompletableFuture<SslContext>> contexts,
            final Executor handshakes,
            final Runnable onTls) {
        this.contexts = contexts;
        this.handshakes = handshakes;
        this.onTls = onTls;
    }

    @Override
    protected void decode(
            final ChannelHandlerContext channel, final ByteBuf in, final List<Object> out) {
        if (in.readableBytes() < RECORD_HEADER) {
            return;
        }
        if (!SslHandler.isEncrypted(in, false)) {
            channel.pipeline().remove(this);
            return;
        }
        onTls.run();
        final Executor tasks =
                new HandshakeTasks((DuplexChannel) channel.channel(), handshakes, System::nanoTime);
        // The connection's idle timeout ends a handshake that stalls.
        channel.pipeline()
                .replace(
                        this,
                        null,
                        new SniHandler(this::select, MAX_CLIENT_HELLO, 0) {
                            @Override
                            protected SslHandler newSslHandler(
                                    final SslContext context, final ByteBufAllocator allocator) {
                                return context.newHandler(allocator, tasks);
                            }
                        });
    }

    private Promise<SslContext> select(final String host, final Promise<SslContext> promise) {
        contexts.apply(host)
                .whenComplete(
                        (context, failure) -> {
                            if (failure == null) {
                                promise.trySuccess(context);
                            } else {
                                promise.tryFailure(Errors.causeOf(failure));
                            }
                        });
        return promise;
    }
}
