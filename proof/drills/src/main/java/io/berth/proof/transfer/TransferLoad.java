package io.berth.proof.transfer;

import io.berth.client.InvokeClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.PayloadSource;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.errors.Failure;
import io.berth.wire.PayloadLimits;
import java.nio.ByteOrder;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Small and large calls of one client on one thread, as a front end would mix them. */
final class TransferLoad implements AutoCloseable {
    static final String TENANT = "bench";
    static final String SMALL = "small";
    static final String LARGE = "large";
    static final DirectBuffer BYTES = new UnsafeBuffer(new byte[PayloadLimits.WHOLE]);

    private static final long SMALL_EVERY_NS = 10_000_000L;

    /** Paces a transfer at 10 MB per second. */
    private static final long NS_PER_BYTE = 100;

    private static final long CHUNK_NS = PayloadLimits.CHUNK * NS_PER_BYTE;

    /** A payload that is available immediately or, if paced, one chunk at a time. */
    private record Source(int payloadLength, long startNs, boolean isPaced)
            implements PayloadSource {
        @Override
        public DirectBuffer payloadBuffer() {
            return BYTES;
        }

        @Override
        public int payloadOffset() {
            return 0;
        }

        @Override
        public int payloadAvailable() {
            final long chunks = (System.nanoTime() - startNs) / CHUNK_NS;
            return isPaced
                    ? (int) Math.min(payloadLength, chunks * PayloadLimits.CHUNK)
                    : payloadLength;
        }
    }

    private final InvokeClient client;
    private final InvokeRequest request = new InvokeRequest();
    private final int small;
    private final int large;
    private Histogram latenciesNs;
    private int pacedOpen;
    private long pacedCalls;
    private long pacedNs;
    private String failure;

    TransferLoad(final String ingress) {
        client =
                InvokeClient.connect(
                        new InvokeClientContext()
                                .ingressEndpoints(ingress)
                                .runsDriver(true)
                                .listener(this::onEnded));
        small = client.function(TENANT, SMALL);
        large = client.function(TENANT, LARGE);
    }

    /** Makes small calls back to back, so that the JIT compiles their code path. */
    void warmUp(final int calls) {
        for (int i = 0; i < calls; i++) {
            call(small, Long.BYTES, false);
            awaitAll();
        }
    }

    /** How long one call with the largest payload takes, in nanoseconds. */
    long callLarge() {
        final long startNs = System.nanoTime();
        call(large, PayloadLimits.WHOLE, false);
        awaitAll();
        return System.nanoTime() - startNs;
    }

    /** Records the latency of 100 small calls a second during this many concurrent transfers. */
    void callSmall(final int transfers, final long durationNs, final Histogram into) {
        latenciesNs = into;
        final long transferNs = transfers == 0 ? 0 : PayloadLimits.WHOLE * NS_PER_BYTE;
        long largeNs = System.nanoTime();
        long smallNs = largeNs + transferNs; // when all transfers have started
        for (final long endNs = smallNs + durationNs; smallNs < endNs; ) {
            if (pacedOpen < transfers && System.nanoTime() >= largeNs) {
                pacedOpen++;
                call(large, PayloadLimits.WHOLE, true);
                largeNs += transferNs / transfers;
            }
            if (System.nanoTime() >= smallNs) {
                client.invoke(
                        request.functionHandle(small), new Source(Long.BYTES, smallNs, false));
                smallNs += SMALL_EVERY_NS;
            }
            final int work = client.doWork();
            final long untilNs = smallNs - System.nanoTime();
            client.idle(work, transfers == 0 ? untilNs : Math.min(untilNs, CHUNK_NS / transfers));
        }
        awaitAll();
        latenciesNs = null;
    }

    /** Returns the mean duration of the calls that were paced at 10 MB per second. */
    long meanPacedNs() {
        return pacedNs / pacedCalls;
    }

    @Override
    public void close() {
        client.close();
    }

    private void call(final int function, final int length, final boolean isPaced) {
        client.invoke(
                request.functionHandle(function), new Source(length, System.nanoTime(), isPaced));
    }

    private void awaitAll() {
        while (client.openCalls() > 0) {
            client.idle(client.doWork(), CHUNK_NS);
        }
        if (failure != null) {
            throw new Failure("a call failed or returned the wrong byte count: " + failure);
        }
    }

    private void onEnded(final CallOutcome outcome) {
        final Source source = (Source) outcome.attachment();
        final long tookNs = System.nanoTime() - source.startNs;
        if (outcome.reason() != EndReason.NONE
                || outcome.result().getInt(outcome.resultOffset(), ByteOrder.BIG_ENDIAN)
                        != source.payloadLength) {
            failure = outcome.text(TENANT + "/" + LARGE);
        } else if (source.isPaced) {
            pacedOpen--;
            pacedCalls++;
            pacedNs += tookNs;
        } else if (latenciesNs != null) {
            latenciesNs.recordValue(tookNs);
        }
    }
}
