package io.berth.client.transport;

import io.aeron.Aeron;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import io.berth.transport.DutyCycle;
import io.berth.transport.PacedWaiter;
import io.berth.transport.ParkingWaiter;
import io.berth.transport.SocketWaiter;
import io.berth.transport.WaitingIdleStrategy;
import io.berth.transport.WakingIdleStrategy;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.SystemUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * The Aeron client of a peer, with a media driver of its own unless it is to share one. The driver
 * has one thread, or is run by the thread that polls; the conductor of the Aeron client is run by
 * whoever polls, or by a thread of its own for a peer that pauses.
 *
 * <p>The thread of an own driver waits on its sockets, and that of the peer for the driver's: each
 * wakes the other, unless so much comes that both look by themselves ({@link PacedWaiter}). A
 * driver that is shared wakes nobody, and is looked at every 0.1 ms.
 */
public final class ClientDriver implements AutoCloseable {
    /** Of a session: three terms each way. */
    private static final long SESSION_LENGTH = 6 * (128 << 10);

    /** That a client has open at a time: its session's, and those to and from workers. */
    private static final int STREAMS = 1_000;

    private static final int MAX_LAST_TURNS = 64;

    private static final long DRIVERS_LONGEST_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ParkingWaiter peer;
    private final SocketWaiter sockets;
    private final DriverDirectory directory;
    private final Aeron aeron;
    private final boolean ownsAeron;
    private final AgentInvoker invoker;

    private ClientDriver(
            final ParkingWaiter peer,
            final SocketWaiter sockets,
            final DriverDirectory directory,
            final Aeron aeron,
            final boolean ownsAeron) {
        this.peer = peer;
        invoker = ownsAeron ? aeron.context().driverAgentInvoker() : null;
        this.sockets = sockets;
        this.directory = directory;
        this.aeron = aeron;
        this.ownsAeron = ownsAeron;
    }

    /** An Aeron client of somebody else, who closes it. */
    public static ClientDriver sharing(final Aeron aeron) {
        return new ClientDriver(new ParkingWaiter(), null, null, aeron, false);
    }

    /**
     * @param runningDriver directory of a media driver that runs; null: one is started in a new
     *     directory, deleted at the end.
     * @param ingressEndpoints that will be connected to; names in it may block who resolves them,
     *     so the driver started for them has a thread for that.
     * @param ownConductor whether the Aeron client has a thread of its own; without one, a peer
     *     that does not poll for 10 s loses a driver that is not its own.
     * @param errorHandler told of what goes wrong in driver and client, on their threads.
     * @throws io.berth.transport.DriverStartException with one line where there is too little
     *     shared memory.
     */
    public static ClientDriver launch(
            final String runningDriver,
            final String ingressEndpoints,
            final boolean ownConductor,
            final ErrorHandler errorHandler) {
        final ParkingWaiter peer = new ParkingWaiter();
        if (runningDriver != null) {
            return new ClientDriver(
                    peer,
                    null,
                    null,
                    connect(
                            DriverSetup.newOutsideClientContext(runningDriver),
                            ownConductor,
                            newIdleStrategy(),
                            errorHandler),
                    true);
        }
        final DriverDirectory directory = DriverDirectory.takeNew("berth-client-");
        final SocketWaiter sockets = SocketWaiter.open();
        try {
            final MediaDriver driver =
                    directory.launch(
                            DriverSetup.withCountersFor(
                                    driverContext(sockets, ingressEndpoints, errorHandler)
                                            .sharedIdleStrategy(
                                                    new WaitingIdleStrategy(
                                                            new PacedWaiter(sockets),
                                                            () -> DRIVERS_LONGEST_NS,
                                                            peer::wake)),
                                    STREAMS),
                            SESSION_LENGTH);
            return new ClientDriver(
                    peer,
                    sockets,
                    directory,
                    connect(
                            DriverSetup.newClientContext(driver.aeronDirectoryName()),
                            ownConductor,
                            new WakingIdleStrategy(sockets),
                            errorHandler),
                    true);
        } catch (final RuntimeException ex) {
            sockets.blind();
            CloseHelper.quietCloseAll(directory, sockets);
            throw ex;
        }
    }

    /**
     * Has a driver of its own that the polling thread runs: nothing has to be handed over between
     * two threads. That thread must never be interrupted, which closes the sockets, and never pause
     * for long.
     *
     * @param ingressEndpoints that will be connected to.
     * @param errorHandler told of what goes wrong in driver and client.
     */
    public static ClientDriver launchOnOneThread(
            final String ingressEndpoints, final ErrorHandler errorHandler) {
        final DriverDirectory directory = DriverDirectory.takeNew("berth-client-");
        final SocketWaiter sockets = SocketWaiter.open();
        try {
            final MediaDriver driver =
                    directory.launch(
                            DriverSetup.withCountersFor(
                                    driverContext(sockets, ingressEndpoints, errorHandler)
                                            .threadingMode(ThreadingMode.INVOKER),
                                    STREAMS),
                            SESSION_LENGTH);
            return new ClientDriver(
                    null,
                    sockets,
                    directory,
                    connect(
                            DriverSetup.newClientContext(driver.aeronDirectoryName())
                                    .driverAgentInvoker(driver.sharedAgentInvoker()),
                            false,
                            newIdleStrategy(),
                            errorHandler),
                    true);
        } catch (final RuntimeException ex) {
            CloseHelper.quietCloseAll(directory, sockets);
            throw ex;
        }
    }

    private static Aeron connect(
            final Aeron.Context context,
            final boolean ownConductor,
            final IdleStrategy awaiting,
            final ErrorHandler errorHandler) {
        return Aeron.connect(
                context.useConductorAgentInvoker(!ownConductor)
                        .idleStrategy(new SleepingMillisIdleStrategy(10))
                        // Who waits for the driver would sleep for a millisecond at a time: for
                        // each stream of a session that follows a leader.
                        .awaitingIdleStrategy(awaiting)
                        .errorHandler(errorHandler)
                        .subscriberErrorHandler(errorHandler));
    }

    public Aeron aeron() {
        return aeron;
    }

    /**
     * How the thread that polls waits: until the driver has done something, or {@link #wake} is
     * called.
     *
     * @param longestNs of the next wait.
     */
    public IdleStrategy newPeersStrategy(final LongSupplier longestNs) {
        if (invoker != null) {
            return new WaitingIdleStrategy(
                    sockets, () -> boundWaitNs(longestNs.getAsLong()), () -> {});
        }
        return sockets == null
                ? newIdleStrategy()
                : new WaitingIdleStrategy(new PacedWaiter(peer), longestNs, sockets::wake);
    }

    /** Shortens a wait of the thread that runs the driver to what the driver allows. */
    public static long boundWaitNs(final long longestNs) {
        return Math.min(longestNs, DRIVERS_LONGEST_NS);
    }

    /** Returns a duty cycle for the thread that polls. It can be lent if it runs the driver. */
    public DutyCycle newDutyCycle() {
        return new DutyCycle(invoker == null ? null : sockets, this::wake);
    }

    /**
     * Runs the driver where that is for the polling thread to do.
     *
     * @return what it found to do.
     */
    public int runDriver() {
        return invoker == null ? 0 : invoker.invoke();
    }

    /** Wakes the thread that polls; from any thread. */
    public void wake() {
        if (invoker == null) {
            peer.wake();
        } else {
            sockets.wake();
        }
    }

    /** Whether the thread that polls runs the driver. */
    public boolean isRunByPeer() {
        return invoker != null;
    }

    /**
     * Has the driver look at once at what is asked of it, or is to be sent.
     *
     * @return what it has done on this thread: it may have received something, too.
     */
    public int wakeDriver() {
        if (invoker == null && sockets != null) {
            sockets.wake();
        }
        return runDriver();
    }

    @Override
    public void close() {
        if (invoker != null) {
            sendWhatWasSaid();
        } else if (sockets != null) {
            sockets.blind();
        }
        CloseHelper.quietCloseAll(ownsAeron ? aeron : null, directory, sockets);
    }

    /** No other thread does. */
    private void sendWhatWasSaid() {
        for (int i = 0; i < MAX_LAST_TURNS && invoker.invoke() > 0; i++) {
            Thread.onSpinWait();
        }
    }

    /**
     * What a driver of clients is made of, with room for many of them: one thread, short terms.
     *
     * @param ingressEndpoints that will be connected to.
     * @param errorHandler told of what goes wrong, on the driver's thread.
     */
    public static MediaDriver.Context driverContext(
            final String ingressEndpoints, final ErrorHandler errorHandler) {
        return driverContext(null, ingressEndpoints, errorHandler);
    }

    private static MediaDriver.Context driverContext(
            final SocketWaiter sockets,
            final String ingressEndpoints,
            final ErrorHandler errorHandler) {
        if (sockets != null) {
            sockets.corkRules(channel -> new AckCorkRule());
        }
        return DriverSetup.newContext(sockets)
                .threadingMode(ThreadingMode.SHARED)
                .asyncExecutorEnabled(!IngressEndpoints.areLiterals(ingressEndpoints))
                .sharedIdleStrategy(newIdleStrategy())
                .publicationTermBufferLength(PayloadChannels.TERM_LENGTH)
                .ipcTermBufferLength(64 * 1024)
                .termBufferSparseFile(true)
                .imageLivenessTimeoutNs(
                        SystemUtil.getDurationInNanos(
                                Configuration.IMAGE_LIVENESS_TIMEOUT_PROP_NAME,
                                TimeUnit.SECONDS.toNanos(5)))
                .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(500))
                .errorHandler(errorHandler);
    }

    private static IdleStrategy newIdleStrategy() {
        return new BackoffIdleStrategy(
                1, 1, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100));
    }
}
