package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.FileDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(60)
@EnabledOnOs(OS.LINUX)
class DatagramBatchTest {
    private final DatagramBatch batch = new DatagramBatch();
    private final Random random = new Random(1);
    @AutoClose private DatagramChannel sender;
    @AutoClose private DatagramChannel receiver;
    private DatagramBatch.Socket socket;
    private int sends;
    private int retries;

    @BeforeEach
    void open() throws IOException {
        receiver =
                DatagramChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        sender = DatagramChannel.open();
        socket = DatagramBatch.Socket.of(sender);
        assumeTrue(socket != null, "this kernel has no UDP segmentation offload");
    }

    @Test
    void shouldDeliverTheSameDatagramsInTheSameOrder() throws IOException {
        final int[] lengths = {32, 1_376, 1_408, 1_408, 1_408, 1_408, 1_408, 1_408, 1_440, 9_600};
        for (int round = 0; round < 100; round++) {
            transfer(random.ints(10, 0, lengths.length).map(i -> lengths[i]));
        }
        assertTrue(socket.backoff().tries(), "the kernel refused a batch");
    }

    @Test
    void shouldSplitABatchAtTheLimitsOfTheKernel() throws IOException {
        transfer(IntStream.generate(() -> 1_408).limit(47));
        assertTrue(socket.backoff().tries(), "a batch had too many bytes");
        transfer(IntStream.generate(() -> 32).limit(129));
        assertTrue(socket.backoff().tries(), "a batch had too many datagrams");
    }

    @Test
    void shouldSendSingleDatagramsIfTheKernelRefusesABatch() throws IOException {
        socket =
                new DatagramBatch.Socket(sender, sender::send, new FileDescriptor(), new Backoff());
        transfer(IntStream.of(1_408, 1_408, 64));
        assertFalse(socket.backoff().tries());
    }

    @Test
    void shouldKeepWhatAFullSocketDoesNotTake() throws IOException {
        for (final FileDescriptor descriptor : List.of(socket.descriptor(), new FileDescriptor())) {
            socket =
                    new DatagramBatch.Socket(
                            sender,
                            (datagram, to) -> ++sends % 4 == 0 ? sender.send(datagram, to) : 0,
                            descriptor,
                            new Backoff());
            retries = 0;
            transfer(IntStream.of(1_408, 1_408, 64));
            assertTrue(retries > 0);
        }
    }

    private void transfer(final IntStream lengths) throws IOException {
        final InetSocketAddress address = (InetSocketAddress) receiver.getLocalAddress();
        final List<byte[]> datagrams = lengths.mapToObj(byte[]::new).toList();
        for (final byte[] datagram : datagrams) {
            random.nextBytes(datagram);
            if (!batch.add(socket, ByteBuffer.wrap(datagram), address)) {
                sender.send(ByteBuffer.wrap(datagram), address);
            }
        }
        batch.flush();
        while (batch.retry()) {
            retries++;
        }
        final ByteBuffer received = ByteBuffer.allocate(1 << 16);
        for (final byte[] datagram : datagrams) {
            receiver.receive(received.clear());
            assertEquals(ByteBuffer.wrap(datagram), received.flip());
        }
    }
}
