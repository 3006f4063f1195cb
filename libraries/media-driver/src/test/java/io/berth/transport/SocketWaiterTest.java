package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A wait that nothing ends takes longer than a test may. */
@Timeout(20)
class SocketWaiterTest {
    private static final long FOR_EVER_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final SocketWaiter waiter = SocketWaiter.open(true);
    private DatagramChannel socket;
    private DatagramChannel sender;
    private WatchedSocket watched;

    @BeforeEach
    void open() throws IOException {
        socket = Fixtures.loopbackSocket();
        sender = Fixtures.loopbackSocket();
        watched = waiter.add(socket);
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(sender, socket, waiter);
    }

    private void send() {
        try {
            sender.send(ByteBuffer.allocate(8), socket.getLocalAddress());
        } catch (final IOException failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void shouldBeWokenByADatagram() {
        afterItWaits(this::send);

        waiter.await(FOR_EVER_NS);
    }

    @Test
    void shouldBeWokenByAnotherThread() {
        afterItWaits(waiter::wake);

        waiter.await(FOR_EVER_NS);
    }

    @Test
    void shouldNotWaitWhenItWasWokenBefore() {
        waiter.wake();

        waiter.await(FOR_EVER_NS);
    }

    @Test
    void shouldWaitAgainAfterItWasWoken() {
        waiter.wake();
        waiter.await(FOR_EVER_NS);

        final long fromNs = System.nanoTime();
        waiter.await(SHORT_NS);

        assertTrue(System.nanoTime() - fromNs >= SHORT_NS - TimeUnit.MILLISECONDS.toNanos(1));
    }

    @Test
    void shouldNotSpinForADatagramThatNobodyTakes() {
        send();

        assertFewTurns();
    }

    @Test
    void shouldHearASocketAgainThatNobodyReadForAWhile() throws IOException {
        send();
        for (int i = 0; i <= 2 * SocketWaiter.MAX_FRUITLESS; i++) {
            waiter.await(SHORT_NS);
        }
        socket.receive(ByteBuffer.allocate(8));
        waiter.worked();
        waiter.await(2 * SocketWaiter.MUTED_NS);

        send();

        waiter.await(FOR_EVER_NS);
    }

    @Test
    void shouldFindADatagramForADriverThatNeverWaits() {
        assertFalse(waiter.mayBeReadable(watched));

        send();

        while (!waiter.mayBeReadable(watched)) {
            assertFalse(Thread.interrupted(), "the datagram was not found");
        }
    }

    @Test
    void shouldMakeNoSelectionForTheFirstCycleOfATurnWithoutNews() {
        send();
        waiter.await(FOR_EVER_NS);
        assertTrue(waiter.mayBeReadable(watched));
        watched.isReadable = false;

        waiter.beginTurn(false);

        assertFalse(waiter.mayBeReadable(watched));
        assertTrue(waiter.mayBeReadable(watched));
    }

    @Test
    void shouldHaveASocketReadThatItDoesNotWatchAtPresent() throws IOException {
        send();
        for (int i = 0; i <= SocketWaiter.MAX_FRUITLESS; i++) {
            waiter.await(FOR_EVER_NS);
        }
        socket.receive(ByteBuffer.allocate(8));
        watched.isReadable = false;

        assertTrue(waiter.mayBeReadable(watched));
    }

    @Test
    void shouldNotSpinForAClosedSocket() throws IOException {
        send();
        socket.close();

        assertFewTurns();
    }

    @Test
    void shouldLetGoOfAPortAtOnce() throws IOException {
        final InetSocketAddress address = (InetSocketAddress) socket.getLocalAddress();
        waiter.await(SHORT_NS);
        socket.close();
        waiter.release();

        try (DatagramChannel next = DatagramChannel.open()) {
            next.bind(address);
            assertEquals(address, next.getLocalAddress());
        }
    }

    /** In a quarter of a second; a loop that does not wait makes hundreds of thousands. */
    private void assertFewTurns() {
        final long fromNs = System.nanoTime();
        int turns = 0;
        while (System.nanoTime() - fromNs < TimeUnit.MILLISECONDS.toNanos(250)) {
            waiter.await(TimeUnit.MILLISECONDS.toNanos(50));
            turns++;
        }
        final int made = turns;
        assertTrue(made < 100, () -> made + " turns");
    }

    /** Once this thread waits. */
    private static void afterItWaits(final Runnable action) {
        final Thread waiting = Thread.currentThread();
        final Thread actor =
                new Thread(
                        () -> {
                            while (!isInSelector(waiting)) {
                                Thread.onSpinWait();
                            }
                            action.run();
                        });
        actor.setDaemon(true);
        actor.start();
    }

    private static boolean isInSelector(final Thread thread) {
        for (final StackTraceElement frame : thread.getStackTrace()) {
            if (frame.getMethodName().equals("select")) {
                return true;
            }
        }
        return false;
    }
}
