package io.berth.bench.latency;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FragmentHandler;
import io.berth.concurrent.BackgroundThread;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import io.berth.transport.SocketWaiter;
import io.berth.transport.WaitingIdleStrategy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * The echo server for {@link UdpDriver}. Like a worker, it runs the media driver and responds on
 * one thread. Arguments: the address to listen on and the address to respond to.
 */
public final class UdpResponder {
    private static final int TERM_LENGTH = 1 << 20;
    private static final int FRAGMENTS = 10;
    private static final long END_LIMIT_MS = 5_000;
    private static final long LONGEST_WAIT_NS = 100_000_000;

    private UdpResponder() {}

    public static void main(final String[] args) throws InterruptedException {
        final AtomicBoolean running = new AtomicBoolean(true);
        final SocketWaiter waiter = SocketWaiter.open();
        final Thread worker = Thread.currentThread();
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> {
                                    running.set(false);
                                    waiter.wake();
                                    BackgroundThread.join(worker, END_LIMIT_MS);
                                }));
        try (DriverDirectory directory = DriverDirectory.takeNew("berth-responder-");
                Aeron aeron =
                        Aeron.connect(clientContext(directory.launch(driverContext(waiter), 0)))) {
            final AgentInvoker invoker = aeron.context().driverAgentInvoker();
            final Subscription pings =
                    aeron.addSubscription("aeron:udp?endpoint=" + args[0], UdpDriver.PING_STREAM);
            final ExclusivePublication pongs =
                    aeron.addExclusivePublication(
                            "aeron:udp?endpoint=" + args[1] + "|term-length=" + TERM_LENGTH,
                            UdpDriver.PONG_STREAM);
            serve(
                    aeron,
                    invoker,
                    pings,
                    pongs,
                    new WaitingIdleStrategy(waiter, () -> LONGEST_WAIT_NS, () -> {}),
                    running);
        }
    }

    private static void serve(
            final Aeron aeron,
            final AgentInvoker invoker,
            final Subscription pings,
            final ExclusivePublication pongs,
            final IdleStrategy idle,
            final AtomicBoolean running) {
        final FragmentHandler echo =
                (buffer, offset, length, header) -> {
                    while (pongs.offer(buffer, offset, length) < 0 && running.get()) {
                        invoker.invoke();
                    }
                };
        while (running.get()) {
            idle.idle(
                    invoker.invoke()
                            + aeron.conductorAgentInvoker().invoke()
                            + pings.poll(echo, FRAGMENTS));
        }
    }

    private static MediaDriver.Context driverContext(final SocketWaiter waiter) {
        return LoaderAeron.withPauses(
                DriverSetup.newContext(waiter)
                        .threadingMode(ThreadingMode.INVOKER)
                        .publicationTermBufferLength(TERM_LENGTH)
                        .ipcTermBufferLength(64 << 10)
                        .spiesSimulateConnection(false));
    }

    private static Aeron.Context clientContext(final MediaDriver driver) {
        return DriverSetup.newClientContext(driver.aeronDirectoryName())
                .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(LoaderAeron.PAUSE_NS))
                .driverAgentInvoker(driver.sharedAgentInvoker())
                .useConductorAgentInvoker(true);
    }
}
