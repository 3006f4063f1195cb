package io.berth.proof.transfer;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.LinkChoice;
import io.berth.errors.Failure;
import io.berth.wire.PayloadLimits;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * The baseline for transfers: one Aeron stream over loopback between two media drivers that are
 * configured like a client's, each on its own thread. The receiver only counts bytes.
 */
final class BareStream implements AutoCloseable {
    private static final int STREAM_ID = 1;
    private static final long LIMIT_NS = 30_000_000_000L;

    private final ClientDriver from;
    private final ClientDriver to;
    private final Subscription subscription;
    private final ExclusivePublication publication;
    private volatile Throwable failure;
    private int sent;
    private int received;

    BareStream(final String ingress) {
        from = ClientDriver.launchOnOneThread(ingress, LinkChoice.OFF, error -> failure = error);
        to = ClientDriver.launchOnOneThread(ingress, LinkChoice.OFF, error -> failure = error);
        subscription = to.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:0", STREAM_ID);
        work(to, () -> 0, () -> subscription.resolvedEndpoint() != null);
        publication =
                from.aeron()
                        .addExclusivePublication(
                                "aeron:udp?endpoint=" + subscription.resolvedEndpoint(), STREAM_ID);
    }

    /** Sends the bytes and returns the nanoseconds until all had arrived. */
    long send(final DirectBuffer bytes) {
        sent = 0;
        received = 0;
        final FragmentHandler counter = (buffer, offset, length, header) -> received += length;
        final CompletableFuture<Long> arrivedNs =
                CompletableFuture.supplyAsync(
                        () -> {
                            work(
                                    to,
                                    () -> subscription.poll(counter, 64),
                                    () -> received == bytes.capacity());
                            return System.nanoTime();
                        });
        final long startNs = System.nanoTime();
        work(from, () -> offer(bytes), arrivedNs::isDone);
        return arrivedNs.join() - startNs;
    }

    @Override
    public void close() {
        from.close();
        to.close();
    }

    private int offer(final DirectBuffer bytes) {
        final int length = Math.min(PayloadLimits.CHUNK, bytes.capacity() - sent);
        if (length == 0 || publication.offer(bytes, sent, length) < 0) {
            return 0;
        }
        sent += length;
        return 1;
    }

    private void work(
            final ClientDriver driver, final IntSupplier turn, final BooleanSupplier isDone) {
        final IdleStrategy idle = driver.newPeersStrategy(() -> 200_000);
        final long startNs = System.nanoTime();
        while (!isDone.getAsBoolean()) {
            if (failure != null || System.nanoTime() - startNs > LIMIT_NS) {
                throw new Failure("the bare stream has stalled", failure);
            }
            idle.idle(
                    driver.runDriver()
                            + driver.aeron().conductorAgentInvoker().invoke()
                            + turn.getAsInt());
        }
    }
}
