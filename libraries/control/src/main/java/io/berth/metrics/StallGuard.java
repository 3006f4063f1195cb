package io.berth.metrics;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import io.berth.concurrent.BackgroundThread;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Closes the connection of a peer that stops reading a response. The JDK's own timeout covers the
 * whole response, so it would also abort a large backup that is making progress.
 */
final class StallGuard extends Filter {
    private static final int PIECE = 64 << 10;
    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(1, BackgroundThread.daemons("berth-http-stalls"));

    static {
        TIMER.setRemoveOnCancelPolicy(true);
    }

    private final Duration limit;

    StallGuard(final Duration limit) {
        this.limit = limit;
    }

    @Override
    public void doFilter(final HttpExchange exchange, final Chain chain) throws IOException {
        exchange.setStreams(null, new Guarded(exchange.getResponseBody()));
        chain.doFilter(exchange);
    }

    @Override
    public String description() {
        return "closes stalled responses";
    }

    private interface Write {
        void run() throws IOException;
    }

    private final class Guarded extends FilterOutputStream {
        Guarded(final OutputStream out) {
            super(out);
        }

        @Override
        public void write(final int one) throws IOException {
            guard(() -> out.write(one));
        }

        @Override
        public void write(final byte[] bytes, final int offset, final int length)
                throws IOException {
            for (int done = 0; done < length; done += PIECE) {
                final int from = done;
                guard(() -> out.write(bytes, offset + from, Math.min(PIECE, length - from)));
            }
        }

        @Override
        public void flush() throws IOException {
            guard(out::flush);
        }

        @Override
        public void close() throws IOException {
            guard(out::close);
        }

        /** Runs a write with a timeout. The interrupt closes the channel on which it blocks. */
        private void guard(final Write write) throws IOException {
            final Thread writer = Thread.currentThread();
            final ScheduledFuture<?> alarm =
                    TIMER.schedule(writer::interrupt, limit.toMillis(), TimeUnit.MILLISECONDS);
            try {
                write.run();
            } finally {
                alarm.cancel(false);
            }
        }
    }
}
