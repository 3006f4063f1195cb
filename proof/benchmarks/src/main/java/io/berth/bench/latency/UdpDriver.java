package io.berth.bench.latency;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.LinkChoice;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** The baseline for sending payloads: a round trip over Aeron UDP to another process. */
public final class UdpDriver implements OperationDriver {
    static final int PING_STREAM = 1;

    static final int PONG_STREAM = 2;

    /** The bytes in a ping or pong, modelled on a payload or result with its headers. */
    public static final int MESSAGE_LENGTH = 256;

    private static final int FRAGMENTS = 10;
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ClientDriver transport;
    private final IdleStrategy waiting;
    private final Aeron aeron;
    private final ExclusivePublication pings;
    private final Subscription pongs;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
    private final FragmentHandler onPong = this::onPong;
    private OperationListener listener;
    private long longestWaitNs;

    private UdpDriver(final ClientDriver transport, final String ping, final String pong) {
        this.transport = transport;
        waiting = transport.newPeersStrategy(() -> longestWaitNs);
        aeron = transport.aeron();
        pongs = aeron.addSubscription("aeron:udp?endpoint=" + pong, PONG_STREAM);
        pings = aeron.addExclusivePublication("aeron:udp?endpoint=" + ping, PING_STREAM);
    }

    /**
     * Connects to a {@link UdpResponder}.
     *
     * @param ping the responder's {@code ip:port}.
     * @param pong the {@code ip:port} to which it responds.
     */
    public static UdpDriver connect(final String ping, final String pong) {
        final UdpDriver driver =
                new UdpDriver(
                        ClientDriver.launchOnOneThread(
                                "0=" + ping, LinkChoice.OFF, Loader::complain),
                        ping,
                        pong);
        final long limitNs = System.nanoTime() + CONNECT_NS;
        while (!driver.pings.isConnected() || !driver.pongs.isConnected()) {
            driver.runAeron();
            LockSupport.parkNanos(LOOK_NS);
            if (System.nanoTime() - limitNs >= 0) {
                driver.close();
                throw new IllegalStateException("cannot reach the UDP responder");
            }
        }
        return driver;
    }

    /** Takes the responder's address and the address for its responses as arguments. */
    public static void main(final String[] args) {
        Loader.serve(() -> connect(args[0], args[1]));
    }

    @Override
    public int mostOutstanding() {
        return DecisionDriver.OUTSTANDING;
    }

    @Override
    public boolean offer(final long operation) {
        buffer.putLong(0, operation);
        return pings.offer(buffer, 0, MESSAGE_LENGTH) > 0;
    }

    @Override
    public int poll(final OperationListener operationListener) {
        listener = operationListener;
        return runAeron() + pongs.poll(onPong, FRAGMENTS);
    }

    private int runAeron() {
        return transport.runDriver() + aeron.conductorAgentInvoker().invoke();
    }

    @Override
    public void idle(final IdleStrategy polling, final int work, final long longestNs) {
        longestWaitNs = longestNs;
        waiting.idle(work);
    }

    private void onPong(
            final DirectBuffer message, final int offset, final int length, final Header header) {
        final long operation = message.getLong(offset);
        listener.onAnswered(operation);
        listener.onFinished(operation);
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(pings, pongs, transport);
    }
}
