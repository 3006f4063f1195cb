package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class DriverRestTest {
    private static final long MS = 1_000_000;

    private final SocketWaiter sockets = SocketWaiter.open();
    private final DriverRest rest = new DriverRest(sockets);

    @BeforeEach
    void beginToRest() {
        sockets.beginTurn(false);
        assertFalse(rest.mayContinue(0), "the driver has not run yet");
        rest.ran(0, 0);
        assertTrue(rest.mayContinue(0));
    }

    @AfterEach
    void close() {
        sockets.close();
    }

    @Test
    void shouldRestForAtMostTenMilliseconds() {
        assertTrue(rest.mayContinue(9 * MS));
        assertFalse(rest.mayContinue(10 * MS));
    }

    @Test
    @Timeout(20)
    void shouldNotRestWhenADatagramHasArrived() throws IOException {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            channel.configureBlocking(false);
            sockets.add(channel);
            sockets.beginTurn(true);
            assertTrue(rest.mayContinue(0), "no datagram has arrived yet");

            channel.send(ByteBuffer.allocate(1), channel.getLocalAddress());

            do {
                assertFalse(Thread.interrupted(), "the datagram did not end the rest");
                sockets.beginTurn(true);
            } while (rest.mayContinue(0));
        }
    }

    @Test
    void shouldNotRestUntilARunOfTheDriverFindsNoWork() {
        rest.end();
        assertFalse(rest.mayContinue(0));
        rest.ran(0, 1);
        assertFalse(rest.mayContinue(0));
        rest.ran(0, 0);
        assertTrue(rest.mayContinue(0));
    }

    @Test
    void shouldNeverRestWithoutSockets() {
        final DriverRest restless = new DriverRest(null);
        restless.ran(0, 0);
        assertFalse(restless.mayContinue(0));
    }
}
