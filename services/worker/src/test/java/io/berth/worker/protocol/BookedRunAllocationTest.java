package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import io.berth.wire.BookingMark;
import io.berth.wire.Crc32c;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Between the arrival of a Run under a booking and its Result nothing is thrown away. */
class BookedRunAllocationTest implements WorkerOutput, SandboxRuntime {
    private static final int BATCHES = 30;
    private static final int RUNS = 2_000;
    private static final long SECOND_NS = 1_000_000_000L;
    private static final byte[] RESULT = new byte[100];

    private final WorkerProtocol worker =
            new WorkerProtocol(
                    WorkerSettings.defaults("w", "127.0.0.1:4000", 1, 1_024, 10),
                    this,
                    this,
                    ignored -> true,
                    new Random(3)::nextLong);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[512]);
    private final RunEncoder run = new RunEncoder();
    private long nonceHigh;
    private long nonceLow;
    private long nowNs = SECOND_NS;
    private long begun;
    private long results;
    private long uses;

    @Test
    void shouldAllocateNothingForARunUnderABooking() {
        final Peers peers = new Peers(worker);
        worker.onConnected(nowNs);
        worker.poll(nowNs);
        peers.onWelcome(nowNs, 1, 1, nonceHigh, nonceLow, 1, 1, 0, 0, 3_600 * SECOND_NS, 0, false);
        peers.onStartSandbox(
                nowNs, 1, 2, 1, 1, 1, 1, 9, 1, SECOND_NS, 0, 64, 1, SandboxKind.HANDLER, "f", "");
        worker.onSandboxStarted(nowNs, 1);
        final int length = encode(new byte[200]);

        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final long[] allocated = new long[BATCHES];
        long number = 0;
        for (int batch = 0; batch < BATCHES; batch++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < RUNS; i++) {
                run.sequence(++number);
                nowNs += 50_000;
                worker.onCallerMessage(nowNs, 5, message, 0, length);
                worker.onRunEnded(nowNs, 1, 0, 10, true, RESULT);
                worker.poll(nowNs);
            }
            allocated[batch] = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertEquals(BATCHES * RUNS, begun);
        assertEquals(BATCHES * RUNS, results);
        assertEquals(3, uses, "once a second");
        assertEquals(
                0,
                LongStream.of(allocated).min().orElseThrow(),
                () -> "bytes in batches: " + Arrays.toString(allocated));
    }

    private int encode(final byte[] payload) {
        run.wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .invocationId(7)
                .token(10)
                .sandboxId(1)
                .workerId(1)
                .incarnation(worker.incarnation())
                .timeoutNs(SECOND_NS)
                .payloadLength(BookingMark.of(3_600 * SECOND_NS))
                .checksum(new Crc32c().compute(payload))
                .putBody(payload, 0, payload.length);
        return MessageHeaderEncoder.ENCODED_LENGTH + run.encodedLength();
    }

    @Override
    public boolean sendToBalancer(final DirectBuffer said, final int length) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(said, 0);
        if (header.templateId() == WorkerHelloDecoder.TEMPLATE_ID) {
            final WorkerHelloDecoder hello =
                    new WorkerHelloDecoder().wrapAndApplyHeader(said, 0, header);
            nonceHigh = hello.nonceHigh();
            nonceLow = hello.nonceLow();
        }
        return true;
    }

    @Override
    public boolean sendBookingUse(final DirectBuffer said, final int length) {
        uses++;
        return true;
    }

    @Override
    public boolean sendToCaller(final long replyTo, final DirectBuffer said, final int length) {
        results++;
        return true;
    }

    @Override
    public void run(final RunDecoder begins, final RunInput input) {
        begun++;
    }

    @Override
    public void startSandbox(final StartSandboxDecoder command) {}

    @Override
    public void stopSandbox(final long sandboxId) {}

    @Override
    public void interrupt(final long sandboxId, final int sandboxSlot, final long token) {}

    @Override
    public void seekSession() {}

    @Override
    public void halt(final HaltReason reason) {
        throw new AssertionError(reason.text());
    }
}
