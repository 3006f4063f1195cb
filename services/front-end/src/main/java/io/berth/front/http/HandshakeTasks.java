package io.berth.front.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs the cryptography of one connection's TLS handshake, unless it has become useless. */
record HandshakeTasks(DuplexChannel channel, Executor threads, LongSupplier clock)
        implements Executor {
    /** TLS 1.2 needs two tasks, and both must fit in Netty's handshake timeout of 10 s. */
    static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(4);

    @Override
    public void execute(final Runnable task) {
        // Let the event loop finish reading first, so that it notices a client that has left.
        channel.eventLoop().execute(() -> enqueue(task, clock.getAsLong()));
    }

    private void enqueue(final Runnable task, final long queuedNs) {
        try {
            threads.execute(() -> run(task, queuedNs));
        } catch (final RejectedExecutionException full) {
            abort();
        }
    }

    private void run(final Runnable task, final long queuedNs) {
        if (!channel.isActive()
                || channel.isInputShutdown()
                || clock.getAsLong() - queuedNs > MAX_WAIT_NS) {
            abort();
        } else {
            task.run();
        }
    }

    /** Bypasses the TLS handler, which would wait for the skipped task and then log a warning. */
    private void abort() {
        final ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        if (tls == null) {
            channel.close();
        } else {
            tls.close();
        }
    }
}
