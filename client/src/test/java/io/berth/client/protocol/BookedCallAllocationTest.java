package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.ResultEncoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.wire.BookingMark;
import io.berth.wire.Crc32c;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** From a call to its outcome nothing is thrown away, whether it finds a booking or waits. */
class BookedCallAllocationTest extends DecodingOutput {
    private static final int BATCHES = 30;
    private static final int CALLS = 2_000;
    private static final int WAITING = 3;
    private static final byte[] RESULT = new byte[100];

    private final ClientProtocol protocol =
            new ClientProtocol(
                    ClientSettings.defaults().withBookings(true), this, new Random(3)::nextLong);
    private final Peers peers = new Peers(protocol);
    private final InvokeRequest request =
            new InvokeRequest().functionId(ClientWorld.FUNCTION).payloadLength(100);
    private final Placement placement = new Placement();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[512]);
    private final ResultEncoder result = new ResultEncoder();
    private long nonceHigh;
    private long nonceLow;
    private long now = MS;
    private long egress = 1;
    private long run;
    private long ended;

    @Test
    void shouldAllocateNothingForACallThatFindsABooking() {
        check(0);
    }

    @Test
    void shouldAllocateNothingForACallThatWaitsForABooking() {
        check(WAITING);
    }

    private void check(final int waiting) {
        peers.featureLevel = 2;
        protocol.onSessionConnected(now, 1);
        peers.onClientWelcome(now, 1, egress++, nonceHigh, nonceLow, 1, 1, 2, MS, 1, 16);
        for (int i = 0; i < 2; i++) { // the second one is worth a booking
            protocol.invoke(now, request, this);
        }
        placement.sequence = 1;
        placement.token = 100;
        placement.endpoint = "10.0.0.1:9000";
        placement.payloadLength = BookingMark.of(30_000 * MS);
        peers.onPlaced(now, 1, egress++, placement);
        final int length = encode();
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final long[] allocated = new long[BATCHES];
        for (int i = 0; i < waiting; i++) {
            protocol.invoke(now, request, this);
        }
        for (int batch = 0; batch < BATCHES; batch++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < CALLS; i++) {
                now += 50_000;
                result.sequence(run);
                protocol.onWorkerMessage(now, (endpoint, name) -> true, message, 0, length, null);
                protocol.invoke(now, request, this);
                protocol.poll(now);
            }
            allocated[batch] = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertEquals(BATCHES * CALLS, ended);
        assertEquals(
                0,
                LongStream.of(allocated).min().orElseThrow(),
                () -> "bytes in batches: " + Arrays.toString(allocated));
    }

    private int encode() {
        result.wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .invocationId(7)
                .token(placement.token)
                .checksum(new Crc32c().compute(RESULT))
                .requestSlot(placement.requestSlot)
                .end(RunEnd.COMPLETED)
                .putBody(RESULT, 0, RESULT.length);
        return MessageHeaderEncoder.ENCODED_LENGTH + result.encodedLength();
    }

    @Override
    protected boolean onHello(final ClientHelloDecoder hello) {
        nonceHigh = hello.nonceHigh();
        nonceLow = hello.nonceLow();
        return true;
    }

    @Override
    protected boolean onInvoke(final InvokeDecoder invoke) {
        if (invoke.flags().mayBook()) {
            placement.requestSlot = invoke.requestSlot();
            placement.clientId = invoke.clientId();
        }
        return true;
    }

    @Override
    public boolean sendRun(final Placement to, final Object attachment) {
        run = to.sequence;
        return true;
    }

    @Override
    public boolean sendResultAck(final Placement to) {
        return true;
    }

    @Override
    public void callEnded(final CallOutcome outcome) {
        ended++;
    }
}
