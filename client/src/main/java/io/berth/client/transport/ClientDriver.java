package io.berth.client.transport;

import io.aeron.Aeron;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.config.IngressEndpoints;
import io.berth.config.LocalUsers;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.ResultAckDecoder;
import io.berth.transport.CorkRule;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import io.berth.transport.DutyCycle;
import io.berth.transport.LinkedDriver;
import io.berth.transport.PacedWaiter;
import io.berth.transport.ParkingWaiter;
import io.berth.transport.SocketWaiter;
import io.berth.transport.SourceFilter;
import io.berth.transport.Waiter;
import io.berth.transport.WaitingIdleStrategy;
import io.berth.transport.WakingIdleStrategy;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.SystemUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * The Aeron client of a Berth client or worker, with an embedded media driver unless it shares an
 * external one. The embedded driver runs on one dedicated thread or on the polling thread. The
 * Aeron client's conductor runs on the polling thread, or on its own if that thread may pause.
 *
 * <p>A dedicated driver thread blocks on its sockets, and it and the polling thread wake each
 * other, except under heavy traffic, when both poll ({@link PacedWaiter}). An external driver wakes
 * nobody, so it is polled every 0.1 ms.
 */
public final class ClientDriver implements AutoCloseable {
    /** The shared memory that one cluster session needs: three terms in each direction. */
    private static final long SESSION_LENGTH = 6 * (128 << 10);

    /** The maximum number of open streams, for the cluster session and all workers together. */
    private static final int STREAMS = 1_000;

    private static final int MAX_LAST_TURNS = 64;

    private static final long DRIVERS_LONGEST_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The longest wait of a thread that runs the driver itself, so that its streams keep sending
     * heartbeats.
     */
    private static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Waiter peer;
    private final SocketWaiter sockets;
    private final DriverDirectory directory;
    private final Aeron aeron;
    private final boolean ownsAeron;
    private final AgentInvoker invoker;
    private PeerLinks links;

    private ClientDriver(
            final Waiter peer,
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

    /** Wraps an Aeron client that its owner will close. */
    public static ClientDriver sharing(final Aeron aeron) {
        return new ClientDriver(new ParkingWaiter(), null, null, aeron, false);
    }

    /**
     * Connects to a running media driver, or launches an embedded one.
     *
     * @param runningDriver the directory of a running driver, or null to launch one in a temporary
     *     directory.
     * @param ingressEndpoints if these contain host names, the driver gets a thread to resolve
     *     them.
     * @param ownConductor whether the Aeron client has its own thread. Without one, not polling for
     *     10 s loses the connection to an external driver.
     * @param errorHandler receives the errors of the driver and the client, on their threads.
     * @throws io.berth.transport.DriverStartException if there is too little shared memory.
     */
    public static ClientDriver launch(
            final String runningDriver,
            final String ingressEndpoints,
            final boolean ownConductor,
            final ErrorHandler errorHandler) {
        if (runningDriver != null) {
            return new ClientDriver(
                    new ParkingWaiter(),
                    null,
                    null,
                    connect(
                            DriverSetup.newOutsideClientContext(runningDriver),
                            ownConductor,
                            newIdleStrategy(),
                            errorHandler),
                    true);
        }
        final LinkChoice choice = LinkChoice.of(ingressEndpoints);
        final DriverDirectory directory = DriverDirectory.takeNew("berth-client-");
        final SocketWaiter sockets = SocketWaiter.open();
        // The polling thread reads the links to workers itself.
        final SocketWaiter ofLinks = choice.settings().isOn() ? SocketWaiter.open() : null;
        final Waiter peer = ofLinks == null ? new ParkingWaiter() : ofLinks;
        try {
            final PeerLinks links =
                    PeerLinks.open(
                            choice, ingressEndpoints, sockets, ofLinks, errorHandler, line -> {});
            final MediaDriver driver =
                    directory.launch(
                            DriverSetup.withCountersFor(
                                    driverContext(sockets, ingressEndpoints, errorHandler)
                                            .sharedIdleStrategy(
                                                    LinkedDriver.idleStrategy(
                                                            new WaitingIdleStrategy(
                                                                    new PacedWaiter(sockets),
                                                                    () -> DRIVERS_LONGEST_NS,
                                                                    peer::wake),
                                                            sockets)),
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
                            true)
                    .with(links);
        } catch (final RuntimeException ex) {
            sockets.blind();
            CloseHelper.quietCloseAll(directory, sockets, ofLinks);
            throw ex;
        }
    }

    /**
     * Launches an embedded driver that the polling thread runs, which avoids hand-overs between
     * threads. That thread must never pause for long, nor be interrupted, which closes the sockets.
     */
    public static ClientDriver launchOnOneThread(
            final String ingressEndpoints,
            final LinkChoice choice,
            final ErrorHandler errorHandler) {
        final DriverDirectory directory = DriverDirectory.takeNew("berth-client-");
        final SocketWaiter sockets = SocketWaiter.open();
        try {
            final PeerLinks links =
                    PeerLinks.open(
                            choice, ingressEndpoints, sockets, sockets, errorHandler, line -> {});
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
                                            .driverAgentInvoker(
                                                    LinkedDriver.invoker(driver, sockets)),
                                    false,
                                    newIdleStrategy(),
                                    errorHandler),
                            true)
                    .with(links);
        } catch (final RuntimeException ex) {
            CloseHelper.quietCloseAll(directory, sockets);
            throw ex;
        }
    }

    private ClientDriver with(final PeerLinks peerLinks) {
        links = peerLinks;
        return this;
    }

    /** Returns the links, or null if this driver uses only UDP. */
    public PeerLinks links() {
        return links;
    }

    private static Aeron connect(
            final Aeron.Context context,
            final boolean ownConductor,
            final IdleStrategy awaiting,
            final ErrorHandler errorHandler) {
        return Aeron.connect(
                context.useConductorAgentInvoker(!ownConductor)
                        .idleStrategy(new SleepingMillisIdleStrategy(10))
                        // The default would sleep for a millisecond at a time, once for each stream
                        // that a session reopens after a leader change.
                        .awaitingIdleStrategy(awaiting)
                        .errorHandler(errorHandler)
                        .subscriberErrorHandler(errorHandler));
    }

    public Aeron aeron() {
        return aeron;
    }

    /**
     * Returns the polling thread's idle strategy, which waits until the driver has done something,
     * {@link #wake} is called, or the time that {@code longestNs} supplies has passed.
     */
    public IdleStrategy newPeersStrategy(final LongSupplier longestNs) {
        if (invoker != null) {
            return new WaitingIdleStrategy(
                    sockets, () -> boundWaitNs(longestNs.getAsLong()), () -> {});
        }
        return sockets == null
                ? newIdleStrategy()
                : new WaitingIdleStrategy(new PacedWaiter(peer), longestNs, sockets::wake)
                        .lookingTwice();
    }

    /** Caps a wait at the longest time for which the media driver may go without running. */
    public static long boundWaitNs(final long longestNs) {
        return Math.min(longestNs, HEARTBEAT_NS);
    }

    /**
     * Returns the polling thread's duty cycle. Other threads can borrow it if it runs the driver.
     */
    public DutyCycle newDutyCycle() {
        return new DutyCycle(invoker == null ? null : sockets, this::wake);
    }

    /** Runs the driver if the polling thread is responsible for it. Returns the work count. */
    public int runDriver() {
        return invoker == null ? 0 : invoker.invoke();
    }

    /** Wakes the polling thread. Any thread may call this. */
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
     * Makes the driver process pending commands and sends immediately. Returns the work done on
     * this thread, which may include receiving.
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
        CloseHelper.quietCloseAll(
                ownsAeron ? aeron : null,
                directory,
                sockets,
                peer instanceof SocketWaiter ofLinks ? ofLinks : null);
    }

    /** Flushes pending messages before closing, because no other thread runs the driver. */
    private void sendWhatWasSaid() {
        for (int i = 0; i < MAX_LAST_TURNS && invoker.invoke() > 0; i++) {
            Thread.onSpinWait();
        }
    }

    /**
     * Returns the settings of a client's media driver: one thread, and short terms so that many
     * clients fit. {@code errorHandler} runs on the driver's thread.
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
        final boolean hasNames = !IngressEndpoints.areLiterals(ingressEndpoints);
        final MediaDriver.Context context =
                DriverSetup.newContext(sockets, SourceFilter.NONE, usersFor(ingressEndpoints));
        // Each check for changed addresses allocates, and a literal never changes.
        return context.reResolutionCheckIntervalNs(
                        hasNames ? context.reResolutionCheckIntervalNs() : 0)
                .threadingMode(ThreadingMode.SHARED)
                .asyncExecutorEnabled(hasNames)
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

    /** Another user must not pose as the user's own local cluster, which would get it payloads. */
    private static LocalUsers usersFor(final String ingressEndpoints) {
        final LocalUsers given = LocalUsers.ofNode(ingressEndpoints.replaceFirst("^0=", ""));
        return given.isRestricted()
                        || !LocalUsers.canBeChecked()
                        || KeyFinder.firstOwnKey(KeyFinder.localLinks(ingressEndpoints)) == null
                ? given
                : LocalUsers.parse("");
    }

    private static IdleStrategy newIdleStrategy() {
        return new BackoffIdleStrategy(
                1, 1, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100));
    }

    /**
     * Delays result acknowledgements, which only free memory, so that they share a later datagram.
     */
    private static final class AckCorkRule implements CorkRule {
        private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(20);

        private final MessageHeaderDecoder header = new MessageHeaderDecoder();

        @Override
        public long patienceNs(
                final int streamId, final DirectBuffer buffer, final int offset, final int length) {
            return streamId == PayloadChannels.RUN_STREAM_ID
                            && header.wrap(buffer, offset).templateId()
                                    == ResultAckDecoder.TEMPLATE_ID
                    ? PATIENCE_NS
                    : 0;
        }
    }
}
