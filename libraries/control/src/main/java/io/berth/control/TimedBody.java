package io.berth.control;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** A response body with a timeout, because the JDK's client waits forever for a stalled peer. */
final class TimedBody extends FilterInputStream {
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private TimedBody(final InputStream body, final BodySubscriber<?> source, final long limitMs) {
        super(body);
        closed.orTimeout(limitMs, TimeUnit.MILLISECONDS)
                .whenComplete(
                        (any, late) -> {
                            CloseHelper.quietClose(body);
                            if (late != null) {
                                source.onError(late); // wakes the reader
                            }
                        });
    }

    static BodySubscriber<InputStream> within(final long limitMs) {
        final BodySubscriber<InputStream> source = BodySubscribers.ofInputStream();
        return BodySubscribers.mapping(source, body -> new TimedBody(body, source, limitMs));
    }

    @Override
    public int read(final byte[] to, final int offset, final int length) throws IOException {
        try {
            return super.read(to, offset, length);
        } catch (final IOException cut) {
            throw closed.isCompletedExceptionally() ? new HttpTimeoutException("too slow") : cut;
        }
    }

    @Override
    public void close() {
        closed.complete(null);
    }
}
