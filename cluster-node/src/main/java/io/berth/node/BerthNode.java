package io.berth.node;

import static io.berth.node.TransportContexts.CYCLE_THRESHOLD_NS;
import static io.berth.node.TransportContexts.IMAGE_LIVENESS_NS;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.CommonContext;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.Archive;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusterCounters;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.security.Authenticator;
import io.berth.cluster.NodeStorage;
import io.berth.cluster.Outbox;
import io.berth.cluster.PlacementCertifier;
import io.berth.cluster.PlacementClusteredService;
import io.berth.cluster.ServiceWindow;
import io.berth.cluster.SessionLimits;
import io.berth.config.BackgroundThread;
import io.berth.node.access.AccessKeeper;
import io.berth.node.access.IngressGuard;
import io.berth.node.access.NodeAccess;
import io.berth.node.access.SessionAuthenticator;
import io.berth.node.aeron.ElectionPatience;
import io.berth.node.aeron.ElectionWatchdog;
import io.berth.node.aeron.NewLeaderGrace;
import io.berth.node.aeron.NodeClock;
import io.berth.node.aeron.NodeWaits;
import io.berth.node.aeron.PatientClock;
import io.berth.node.aeron.ReleasingIdleStrategy;
import io.berth.node.aeron.SetupRepeater;
import io.berth.node.aeron.TermVersionCheck;
import io.berth.node.aeron.TruncationGuard;
import io.berth.node.repair.NodeIntegrity;
import io.berth.node.repair.NodeRejoin;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.BackupKeeper;
import io.berth.node.storage.CodeKeeper;
import io.berth.node.storage.EpochFiles;
import io.berth.node.storage.StorageKeeper;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.StateMachine;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import io.berth.transport.ProcessClock;
import io.berth.wire.KeyWatch;
import java.io.File;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * One balancer node in one process: media driver, archive, consensus module and the placement
 * service. The main class takes the path of a properties file and ends with an exit code of {@link
 * NodeLauncher}.
 */
public final class BerthNode implements AutoCloseable {
    private static final boolean FOLLOWS_LEVELS = TermVersionCheck.install();

    /** Longest frame, in bytes: fits a network with an MTU of 1500, or tunnels in one. */
    static final int MTU_LENGTH = 1408;

    private final Context ctx;
    private final NodeRuntime runtime;
    private final DriverDirectory driverDirectory;
    private ElectionWatchdog watchdog;
    private StorageKeeper storageKeeper;
    private BackupKeeper backupKeeper;
    private CodeKeeper codeKeeper;
    private KeyWatch keyWatch;
    private AccessKeeper accessKeeper;

    private BerthNode(
            final Context ctx, final NodeRuntime runtime, final DriverDirectory driverDirectory) {
        this.ctx = ctx;
        this.runtime = runtime;
        this.driverDirectory = driverDirectory;
    }

    /**
     * Starts a node and returns when all its parts run; it may not have a leader yet.
     *
     * @throws NodeStartException when it can't start for a known reason.
     */
    public static BerthNode launch(final Context context) {
        context.conclude();
        context.recover();
        final NodeRuntime runtime =
                context.configuration().profile() == NodeProfile.DEV
                        ? new InvokedNodeRuntime(context)
                        : new ThreadedNodeRuntime(context);
        final BerthNode node = new BerthNode(context, runtime, context.takeDriverDirectory());
        try {
            runtime.start();
        } catch (final Exception failure) {
            node.driverDirectory.close();
            throw failure;
        }

        node.watchdog = ElectionWatchdog.startFor(context);
        node.storageKeeper = StorageKeeper.startFor(context);
        node.codeKeeper = new CodeKeeper(context).start();
        context.integrity.start(node.codeKeeper.store());
        node.backupKeeper = BackupKeeper.startFor(context, node.codeKeeper);
        node.accessKeeper = AccessKeeper.startFor(context);
        node.keyWatch = KeyWatch.start(context.configuration().keys(), context.log());
        return node;
    }

    CodeKeeper codeKeeper() {
        return codeKeeper;
    }

    public Context context() {
        return ctx;
    }

    /**
     * Ends the node so that another one leads within half a second; bounded by the timeouts of its
     * parts.
     */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(
                watchdog,
                storageKeeper,
                backupKeeper,
                codeKeeper,
                accessKeeper,
                keyWatch,
                ctx.integrity);
        runtime.close();
        driverDirectory.close();
    }

    /** Starts the node of a properties file; see {@link NodeLauncher} for the exit codes. */
    public static void main(final String[] args) {
        System.exit(new NodeLauncher(System.out, System.err).runUntilSignalled(args));
    }

    /**
     * What a node is made of. Set, then {@link #conclude()}; the contexts of the parts can be had
     * after that.
     */
    public static final class Context {
        private static final int DATA_HEADER_LENGTH = 32;
        private static final int SESSION_HEADER_LENGTH = 32;

        private final NodeConfiguration configuration;
        private Function<PlacementOutput, StateMachine> heartFactory = PlacementStateMachine::new;
        private Consumer<String> log = line -> {};
        private Runnable terminationHook = () -> {};
        private Runnable restartHook = () -> terminationHook.run();
        private boolean isRecovered;
        private NodeIntegrity integrity;
        private Supplier<ClusteredService> service = this::placementService;
        private boolean initialiseCell = true;
        private final NodeStorage storage = new NodeStorage();
        private final SessionLimits sessionLimits;
        private final NewLeaderGrace grace;
        private NodeAccess access;
        private IngressGuard guard;
        private boolean keepsStorage = true;
        private long snapshotPauseNs = TimeUnit.SECONDS.toNanos(30);
        private boolean concluded;
        private NodeWaits waits;
        private SetupRepeater setupRepeater;
        private ErrorHandler errorHandler;
        private DriverDirectory driverDirectory;
        private File marksDir;
        private LoggedVersion version;
        private volatile ServiceWindow window;

        public Context(final NodeConfiguration configuration) {
            this.configuration = configuration;
            sessionLimits = new SessionLimits(configuration.maxSessions());
            grace =
                    new NewLeaderGrace(
                            sessionLimits::open,
                            sessionLimits::isTakenOver,
                            ProcessClock.INSTANCE::timeNs,
                            configuration.failover().heartbeatTimeoutNs());
        }

        public NodeConfiguration configuration() {
            return configuration;
        }

        /** Replaces the state machine; for tests. */
        public Context heartFactory(final Function<PlacementOutput, StateMachine> heartFactory) {
            this.heartFactory = heartFactory;
            return this;
        }

        /**
         * Replaces the service that the log is applied to; for benchmarks. Such a node has no cell
         * to initialise.
         */
        public Context service(final Supplier<ClusteredService> service) {
            this.service = service;
            keepsStorage = false;
            return initialiseCell(false);
        }

        /**
         * Takes one line for each thing that an operator should know. Must not throw. Called from
         * any thread.
         */
        public Context log(final Consumer<String> log) {
            this.log = log;
            return this;
        }

        public Consumer<String> log() {
            return log;
        }

        /**
         * Run when a part of the node ends unasked; the process should end then. Called from any
         * thread.
         */
        public Context terminationHook(final Runnable terminationHook) {
            this.terminationHook = terminationHook;
            return this;
        }

        /** Sets what runs when the node has to start again to repair itself; by default it ends. */
        public Context restartHook(final Runnable hook) {
            restartHook = hook;
            return this;
        }

        public Runnable restartHook() {
            return restartHook;
        }

        /** Says that {@link NodeRejoin} has already checked the data. */
        Context recovered() {
            isRecovered = true;
            return this;
        }

        private void recover() {
            try {
                if (!isRecovered && !NodeRepair.recover(configuration, log)) {
                    throw NodeStartException.badEnvironment(
                            NodeRepair.reason(configuration.nodeDir()));
                }
                integrity = new NodeIntegrity(this);
            } catch (final IOException failure) {
                throw NodeRepair.notRecovered(configuration.nodeDir(), failure);
            }
        }

        public NodeIntegrity integrity() {
            return integrity;
        }

        public Runnable terminationHook() {
            return terminationHook;
        }

        /**
         * Whether this node, when it leads a cell without settings, logs those of its
         * configuration.
         */
        public Context initialiseCell(final boolean initialiseCell) {
            this.initialiseCell = initialiseCell;
            return this;
        }

        boolean initialiseCell() {
            return initialiseCell;
        }

        /** Whether the node takes care of its disk by itself. */
        public Context keepsStorage(final boolean keepsStorage) {
            this.keepsStorage = keepsStorage;
            return this;
        }

        public boolean keepsStorage() {
            return keepsStorage;
        }

        /** How long a node leads before it has snapshots taken: until peers are back, code warm. */
        public Context snapshotPauseNs(final long snapshotPauseNs) {
            this.snapshotPauseNs = snapshotPauseNs;
            return this;
        }

        public long snapshotPauseNs() {
            return snapshotPauseNs;
        }

        /** Whom the node lets in. */
        public synchronized NodeAccess access() {
            if (access == null) {
                access = new NodeAccess(configuration, log);
            }
            return access;
        }

        public NodeStorage storage() {
            return storage;
        }

        /** Given by whoever has taken it already; unset: taken at the launch. */
        Context driverDirectory(final DriverDirectory driverDirectory) {
            this.driverDirectory = driverDirectory;
            return this;
        }

        private DriverDirectory takeDriverDirectory() {
            return driverDirectory == null
                    ? NodeLocks.takeDriverDirectory(configuration.aeronDir())
                    : driverDirectory;
        }

        /** Validates what only holds between values, and derives the rest. */
        public void conclude() {
            if (concluded) {
                throw new IllegalStateException("a node context can be used only once");
            }
            concluded = true;
            final long heartbeatTimeoutNs = configuration.failover().heartbeatTimeoutNs();
            if (IMAGE_LIVENESS_NS <= 2 * heartbeatTimeoutNs
                    || ConsensusContexts.STARTUP_CANVASS_NS < 2 * heartbeatTimeoutNs) {
                throw NodeStartException.badConfiguration(
                        "berth.failover.heartbeat.timeout is above what the transport allows");
            }
            final int largestEgress = MTU_LENGTH - DATA_HEADER_LENGTH - SESSION_HEADER_LENGTH;
            if (Outbox.MAX_MESSAGE_LENGTH > largestEgress
                    || Outbox.MAX_MESSAGE_LENGTH + SESSION_HEADER_LENGTH
                            > configuration.egressTermLength() / 8) {
                throw NodeStartException.badConfiguration(
                        "berth.egress.term: a response of "
                                + Outbox.MAX_MESSAGE_LENGTH
                                + " bytes does not fit the egress channel");
            }
            final boolean dev = configuration.profile() == NodeProfile.DEV;
            waits = dev ? new NodeWaits(configuration.failover().heartbeatIntervalNs()) : null;
            setupRepeater = new SetupRepeater(dev ? waits.node() : null);
            marksDir = configuration.aeronDir().resolve("marks").toFile();
            errorHandler = new NodeErrorHandler(log);
            guard = new IngressGuard(access());
            version = new LoggedVersion(configuration.nodeDir());
            if (!FOLLOWS_LEVELS) {
                log.accept(
                        "Aeron Cluster was in use before in this process: the node will exit when"
                                + " the cluster's feature level changes and must then be restarted");
            }
        }

        /** How the threads of profile {@code dev} wait; closed by who runs them. */
        public NodeWaits waits() {
            return waits;
        }

        /** Has to be polled on the thread of the media driver's sender. */
        public SetupRepeater setupRepeater() {
            return setupRepeater;
        }

        /** Of the placement service, once that is made. */
        public ServiceWindow window() {
            return window;
        }

        public ErrorHandler errorHandler() {
            return errorHandler;
        }

        /** Of a thread that messages pass. */
        IdleStrategy newIdleStrategy() {
            return waits == null ? new BusySpinIdleStrategy() : waits.ofService();
        }

        IdleStrategy newParkingStrategy() {
            return new BackoffIdleStrategy(1, 5, 1_000, 100_000);
        }

        public MediaDriver.Context driverContext() {
            return TransportContexts.driver(this);
        }

        public Archive.Context archiveContext(final AgentInvoker driverInvoker) {
            return TransportContexts.archive(this, driverInvoker).markFileDir(marksDir);
        }

        public AeronArchive.Context archiveClientContext() {
            return new AeronArchive.Context()
                    .controlRequestChannel(CommonContext.IPC_CHANNEL + "?term-length=64k")
                    .controlResponseChannel(CommonContext.IPC_CHANNEL + "?term-length=64k")
                    .aeronDirectoryName(configuration.aeronDir().toString());
        }

        public ConsensusModule.Context consensusContext() {
            final ConsensusModule.Context consensus =
                    version.keepIn(ConsensusContexts.of(this))
                            .clusterDir(clusterDir())
                            .markFileDir(marksDir);
            final ElectionPatience patience =
                    new ElectionPatience(
                            consensus, SystemNanoClock.INSTANCE, grace, this::endLateCandidate);
            final TruncationGuard truncation =
                    new TruncationGuard(
                            () -> consensus.commitPositionCounter().get(),
                            position -> integrity.onTruncation(position),
                            restartHook,
                            log);
            if (!SessionAuthenticator.isReplaced()) {
                consensus
                        .maxConcurrentSessions(sessionLimits.ceiling())
                        .authenticatorSupplier(this::authenticator);
            } else {
                log.accept(SessionAuthenticator.REPLACED_WARNING);
            }
            return consensus
                    .clusterClock(
                            new PatientClock(
                                    new NodeClock(), configuration.failover(), patience::onCycle))
                    .random(patience.nominations(ConsensusContexts.nominationOrder(configuration)))
                    .errorHandler(truncation.errors(patience.errors(errorHandler)));
        }

        private Authenticator authenticator() {
            return new SessionAuthenticator(
                    configuration,
                    access(),
                    sessionLimits,
                    guard,
                    BackgroundThread.onDemand("berth-signatures"));
        }

        void installHooks(final ConsensusModule module) {
            guard.install(module);
            grace.install(module);
        }

        private void endLateCandidate() {
            log.accept(
                    "stalled as a candidate until its votes expired: this node exits and must be"
                            + " restarted");
            terminationHook.run();
        }

        /**
         * A consensus module that shares its thread with the driver must run the driver while it
         * waits for it.
         */
        ConsensusModule.Context invokedConsensusContext(
                final Aeron aeron,
                final AgentInvoker archiveInvoker,
                final IdleStrategy idleStrategy) {
            final ConsensusModule.Context consensus = consensusContext();
            consensus.archiveContext().agentInvoker(archiveInvoker);
            return consensus
                    .aeron(aeron)
                    .ownsAeronClient(false)
                    .errorCounter(
                            ClusterCounters.allocate(
                                    aeron,
                                    new ExpandableArrayBuffer(),
                                    "Cluster Errors",
                                    AeronCounters.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID,
                                    consensus.clusterId()))
                    .useAgentInvoker(true)
                    .idleStrategySupplier(() -> idleStrategy);
        }

        /** Of a client on the thread that runs the driver. */
        public Aeron.Context invokedAeronContext(final AgentInvoker driverInvoker) {
            return DriverSetup.newClientContext(configuration.aeronDir().toString())
                    .driverAgentInvoker(driverInvoker)
                    .useConductorAgentInvoker(true)
                    .clientLock(NoOpLock.INSTANCE)
                    .errorHandler(errorHandler)
                    .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE);
        }

        /**
         * As the container would make it, but for how it waits for the driver: it would yield, and
         * a new leader's service waits for a publication for each session, on a processor that
         * driver and consensus module may need. In profile {@code dev} the service's thread runs
         * the client as well: a thread of its own would look every 16 ms.
         */
        Aeron.Context serviceAeronContext() {
            return DriverSetup.newClientContext(configuration.aeronDir().toString())
                    .useConductorAgentInvoker(waits != null)
                    .awaitingIdleStrategy(
                            waits == null ? newParkingStrategy() : waits.ofDriversClient())
                    .errorHandler(errorHandler)
                    .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)
                    .clientName("placement");
        }

        ClusteredServiceContainer.Context containerContext() {
            final ClusteredService placement = service.get();
            window = placement instanceof PlacementClusteredService ours ? ours.window() : null;
            final IntSupplier release =
                    placement instanceof PlacementClusteredService ours
                            ? ours::releaseResponses
                            : () -> 0;
            if (waits != null && placement instanceof PlacementClusteredService ours) {
                waits.hasQueued(ours::hasQueued);
                storage.durability().wakeServiceBy(waits::interruptServiceWait);
            }
            return version.keepIn(new ClusteredServiceContainer.Context())
                    .aeronDirectoryName(configuration.aeronDir().toString())
                    .aeron(Aeron.connect(serviceAeronContext()))
                    .ownsAeronClient(true)
                    .clusterDir(clusterDir())
                    .markFileDir(marksDir)
                    .clusteredService(placement)
                    .serviceName("placement")
                    .epochClock(ProcessClock.INSTANCE)
                    .archiveContext(archiveClientContext())
                    .cycleThresholdNs(CYCLE_THRESHOLD_NS)
                    .snapshotDurationThresholdNs(TimeUnit.SECONDS.toNanos(1))
                    .idleStrategySupplier(
                            () -> new ReleasingIdleStrategy(newIdleStrategy(), release))
                    .threadFactory(NodeThreads.named(NodeThreads.SERVICE))
                    .terminationHook(terminationHook)
                    .errorHandler(errorHandler);
        }

        private ClusteredService placementService() {
            final FailedEntryFile failedEntry = new FailedEntryFile(configuration.nodeDir());
            return new PlacementClusteredService(
                    heartFactory,
                    new PlacementCertifier(configuration.keys()),
                    configuration.outboxMessages(),
                    configuration.skips(),
                    failed -> failedEntry.write(failed, log),
                    log,
                    this::keepEpoch,
                    version::featureLevel,
                    storage,
                    sessionLimits,
                    access().view());
        }

        private void keepEpoch(final int epoch) {
            if (epoch == 0) {
                return;
            }
            try {
                EpochFiles.keepUsed(configuration.nodeDir(), epoch);
            } catch (final IOException failure) {
                log.accept("could not save the cluster epoch to disk: " + failure.getMessage());
            }
        }

        /**
         * Made here, because consensus module and container would both make them at the same time.
         */
        public void makeDirectories() {
            IoUtil.ensureDirectoryExists(clusterDir(), "cluster directory");
            IoUtil.ensureDirectoryExists(marksDir, "mark file directory");
        }

        private File clusterDir() {
            return configuration.nodeDir().resolve("cluster").toFile();
        }
    }
}
