package io.berth.worker.spare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The first connection of a spare's bootstrap, by which it learns of its function.
 *
 * <p>The bootstrap sends one byte when it is warm. The worker later sends the function's whole
 * environment: {@code NAME=VALUE} and a NUL for each variable, and one more NUL. The bootstrap
 * applies it, and confirms with a second byte before it runs any of the function's code. Until then
 * the function can still start in another sandbox, as if nothing had happened.
 */
final class Handover extends ChannelInboundHandlerAdapter {
    private static final long WARM_UP_LIMIT_S = 30;

    /** Leaves most of the start timeout to an ordinary start. */
    private static final long CONFIRMATION_LIMIT_S = 2;

    private final CompletableFuture<Boolean> warm = new CompletableFuture<>();
    private final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    private volatile Channel channel;

    /** Takes a connection of the spare, on the event loop. */
    void accept(final Channel connection) {
        if (channel != null) {
            connection.close();
            return;
        }
        channel = connection;
        connection.config().setOption(ChannelOption.TCP_NODELAY, true);
        connection.config().setAutoRead(true);
        connection.pipeline().addLast(this);
    }

    /** Blocks until the bootstrap waits for a function. */
    void awaitWarm() throws IOException {
        await(warm, WARM_UP_LIMIT_S, "start");
    }

    /** Blocks until the bootstrap has taken on the environment. */
    void send(final Map<String, String> environment) throws IOException {
        final StringBuilder text = new StringBuilder();
        environment.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\0'));
        channel.writeAndFlush(Unpooled.wrappedBuffer(text.append('\0').toString().getBytes(UTF_8)));
        await(confirmed, CONFIRMATION_LIMIT_S, "take its function");
    }

    private static void await(
            final CompletableFuture<Boolean> step, final long seconds, final String what)
            throws IOException {
        final Boolean isDone = step.completeOnTimeout(null, seconds, TimeUnit.SECONDS).join();
        if (isDone == null) {
            throw new IOException("it did not " + what + " within " + seconds + " s");
        }
        if (!isDone) {
            throw new IOException("it ended before it could " + what);
        }
    }

    /** Fails the steps that are not done. */
    void abort() {
        warm.complete(false);
        confirmed.complete(false);
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        ((ByteBuf) message).release();
        if (!warm.complete(true)) {
            confirmed.complete(true);
            context.close();
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        abort();
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        context.close();
    }
}
