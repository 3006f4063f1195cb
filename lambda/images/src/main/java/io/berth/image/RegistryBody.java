package io.berth.image;

import io.berth.code.BulkInput;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A response's body that fails if it stalls or trickles. The JDK's own stream would wait forever.
 */
final class RegistryBody extends BulkInput implements HttpResponse.BodySubscriber<InputStream> {
    /**
     * This much must arrive within the patience. Only the time in which the reader waits counts.
     */
    static final int STEP_BYTES = 64 << 10;

    private final String origin;
    private final long patienceNs;
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

    /** Holds at most one delivery and the end, which is empty. */
    private final BlockingQueue<Optional<List<ByteBuffer>>> arrived = new LinkedBlockingQueue<>();

    private final Queue<ByteBuffer> unread = new ArrayDeque<>();
    private volatile boolean isBroken;
    private boolean isAtEnd;
    private long waitedNs;
    private long stepBytes;

    RegistryBody(final String origin, final Duration patience) {
        this.origin = origin;
        patienceNs = patience.toNanos();
    }

    @Override
    public int read(final byte[] buffer, final int offset, final int length) throws IOException {
        while (unread.isEmpty() && !isAtEnd) {
            awaitDelivery();
        }
        final ByteBuffer first = unread.peek();
        if (first == null) {
            if (isBroken) {
                throw new IOException(origin + " broke off the transfer: try again");
            }
            return -1;
        }
        final int count = Math.min(length, first.remaining());
        if (!first.get(buffer, offset, count).hasRemaining()) {
            unread.remove();
        }
        stepBytes += count;
        if (stepBytes >= STEP_BYTES) {
            stepBytes = 0;
            waitedNs = 0;
        }
        return count;
    }

    private void awaitDelivery() throws IOException {
        final long startNs = System.nanoTime();
        try {
            final Optional<List<ByteBuffer>> next =
                    arrived.poll(patienceNs - waitedNs, TimeUnit.NANOSECONDS);
            if (next == null) {
                throw new IOException("the transfer from " + origin + " has stalled: try again");
            }
            waitedNs += System.nanoTime() - startNs;
            isAtEnd = next.isEmpty();
            if (!isAtEnd) {
                next.get().stream().filter(ByteBuffer::hasRemaining).forEach(unread::add);
                subscription.join().request(1);
            }
        } catch (final InterruptedException stop) {
            throw RegistryHttp.interrupted();
        }
    }

    @Override
    public void close() {
        if (!isAtEnd) {
            subscription.thenAccept(Flow.Subscription::cancel);
        }
    }

    @Override
    public CompletionStage<InputStream> getBody() {
        return CompletableFuture.completedStage(this);
    }

    @Override
    public void onSubscribe(final Flow.Subscription started) {
        subscription.complete(started);
        started.request(1);
    }

    @Override
    public void onNext(final List<ByteBuffer> buffers) {
        arrived.add(Optional.of(buffers));
    }

    @Override
    public void onError(final Throwable failure) {
        isBroken = true;
        onComplete();
    }

    @Override
    public void onComplete() {
        arrived.add(Optional.empty());
    }
}
