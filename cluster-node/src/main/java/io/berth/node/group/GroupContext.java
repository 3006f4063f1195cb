package io.berth.node.group;

import static io.berth.node.group.TransportContexts.CYCLE_THRESHOLD_NS;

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
import io.berth.cluster.Outbox;
import io.berth.cluster.ServiceProgress;
import io.berth.cluster.SessionLimits;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.access.IngressGuard;
import io.berth.node.access.SessionAuthenticator;
import io.berth.node.aeron.ActiveIngress;
import io.berth.node.aeron.BackgroundSnapshots;
import io.berth.node.aeron.Candidacy;
import io.berth.node.aeron.DatedClock;
import io.berth.node.aeron.DueTimers;
import io.berth.node.aeron.ElectionPatience;
import io.berth.node.aeron.NewLeaderGrace;
import io.berth.node.aeron.NodeClock;
import io.berth.node.aeron.NodeWaits;
import io.berth.node.aeron.NominationOrder;
import io.berth.node.aeron.PatientClock;
import io.berth.node.aeron.ReleasingIdleStrategy;
import io.berth.node.aeron.SetupRepeater;
import io.berth.node.aeron.StepDown;
import io.berth.node.aeron.TermVersionCheck;
import io.berth.node.aeron.TruncationGuard;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeLocks;
import io.berth.node.member.NodeProfile;
import io.berth.node.member.NodeStartException;
import io.berth.node.member.NodeThreads;
import io.berth.node.repair.NodeIntegrity;
import io.berth.node.repair.NodeRepair;
import io.berth.node.roster.ConsensusGuard;
import io.berth.node.roster.MemberMover;
import io.berth.node.storage.CodeKeeper;
import io.berth.transport.AeronMember;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import io.berth.transport.ProcessClock;
import java.io.File;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Configures Aeron for a member of any Raft group. Component contexts require {@link #conclude()}.
 */
public class GroupContext extends MemberContext {
    private static final boolean FOLLOWS_LEVELS = TermVersionCheck.install();

    private static final int DATA_HEADER_LENGTH = 32;
    private static final int SESSION_HEADER_LENGTH = 32;

    private boolean isRecovered;
    private NodeIntegrity integrity;
    protected final SessionLimits sessionLimits;
    private final NewLeaderGrace grace;
    private final Candidacy candidacy;
    private final NominationOrder order;
    private final StepDown stepDown = new StepDown();
    private final MemberMover mover;
    private IngressGuard guard;
    private boolean concluded;
    private NodeWaits waits;
    private ActiveIngress ingress;
    private DueTimers timers;
    private BackgroundSnapshots snapshots;
    private SetupRepeater setupRepeater;
    private DriverDirectory driverDirectory;
    private File marksDir;
    private LoggedVersion version;
    private HostedService hosted;

    public GroupContext(final NodeConfiguration configuration) {
        super(configuration);
        // A member may open its first session long after its start.
        for (final AeronMember.Component component : AeronMember.Component.values()) {
            component.lookUpMembers();
        }
        candidacy = new Candidacy(configuration.failover());
        order = ConsensusContexts.nominationOrder(configuration);
        mover = new MemberMover(configuration.memberList());
        sessionLimits = new SessionLimits(StartChecks.sessionLimit(configuration));
        grace =
                new NewLeaderGrace(
                        sessionLimits::open,
                        sessionLimits::isTakenOver,
                        ProcessClock.INSTANCE::timeNs,
                        configuration.failover().heartbeatTimeoutNs());
    }

    /** Hosts another group's state machine, whose members accept the given keys. */
    public synchronized GroupContext host(final HostedService other, final NodeAccess keys) {
        hosted = other;

        access = keys;
        return this;
    }

    /** Sets the feature level that the next term and snapshot carry. */
    public void featureLevel(final int level) {
        version.featureLevel(level);
    }

    /** Returns whether clients may open sessions, as they do with the placement cluster. */
    boolean hasClients() {
        return hosted == null;
    }

    /** Returns the service's progress, or null if a benchmark has replaced the service. */
    @Override
    public ServiceProgress progress() {
        return hosted == null ? window() : hosted;
    }

    /** Sets the sink for process log lines. It must be thread-safe and must not throw. */
    public GroupContext log(final Consumer<String> log) {
        this.log = log;
        return this;
    }

    /** Sets the hook that any thread runs when a component stops unexpectedly. */
    public GroupContext terminationHook(final Runnable terminationHook) {
        this.terminationHook = terminationHook;
        return this;
    }

    /** Sets the hook that restarts the node for a repair. The default is termination. */
    public GroupContext restartHook(final Runnable hook) {
        restartHook = hook;
        return this;
    }

    /** Skips recovery, because {@link NodeRejoin} has already checked the data. */
    GroupContext recovered() {
        isRecovered = true;
        return this;
    }

    void recover() {
        try {
            if (!isRecovered && !NodeRepair.recover(configuration, log)) {
                throw NodeStartException.badEnvironment(NodeRepair.reason(configuration.nodeDir()));
            }
            integrity = new NodeIntegrity(this);
        } catch (final IOException failure) {
            throw NodeRepair.notRecovered(configuration.nodeDir(), failure);
        }
    }

    Candidacy candidacy() {
        return candidacy;
    }

    IngressGuard guard() {
        return guard;
    }

    StepDown stepDown() {
        return stepDown;
    }

    /** Reports that the process of the member at this place in the list has ended. Thread-safe. */
    void onExit(final int place) {
        order.onExit(place);
        stepDown.onExit(configuration.members().get(place).id());
        if (waits != null) {
            waits.node().wake();
        }
    }

    public NodeIntegrity integrity() {
        return integrity;
    }

    /** Sets whether the node manages snapshots and disk space automatically. */
    public GroupContext keepsStorage(final boolean keepsStorage) {
        this.keepsStorage = keepsStorage;
        return this;
    }

    /** Sets how long a new leader delays snapshots, while peers return and the JIT warms up. */
    public GroupContext snapshotPauseNs(final long snapshotPauseNs) {
        this.snapshotPauseNs = snapshotPauseNs;
        return this;
    }

    /** Supplies an already locked driver directory. Otherwise the launch locks it. */
    GroupContext driverDirectory(final DriverDirectory driverDirectory) {
        this.driverDirectory = driverDirectory;
        return this;
    }

    DriverDirectory takeDriverDirectory() {
        return driverDirectory == null
                ? NodeLocks.takeDriverDirectory(configuration.aeronDir())
                : driverDirectory;
    }

    /** Validates the constraints between settings and creates the derived objects. */
    public void conclude() {
        if (concluded) {
            throw new IllegalStateException("a node context can be used only once");
        }
        concluded = true;
        final int largestEgress =
                DriverSetup.DATAGRAM_LENGTH - DATA_HEADER_LENGTH - SESSION_HEADER_LENGTH;
        if (Outbox.MAX_MESSAGE_LENGTH > largestEgress
                || Outbox.MAX_MESSAGE_LENGTH + SESSION_HEADER_LENGTH
                        > configuration.egressTermLength() / 8) {
            throw NodeStartException.badConfiguration(
                    "berth.egress.term: a response of "
                            + Outbox.MAX_MESSAGE_LENGTH
                            + " bytes does not fit the egress channel");
        }
        waits =
                configuration.sharesThread()
                        ? new NodeWaits(
                                configuration.failover().heartbeatIntervalNs(),
                                configuration.fileSyncLevel() > 0,
                                configuration.members().size(),
                                configuration.profile() == NodeProfile.LOW_LATENCY)
                        : null;
        timers = waits == null ? new DueTimers() : waits.timers();
        snapshots =
                new BackgroundSnapshots(
                        storage().snapshots(),
                        timers,
                        waits == null ? () -> {} : waits.node()::wake);
        setupRepeater = new SetupRepeater(waits == null ? null : waits.node());
        marksDir = configuration.aeronDir().resolve("marks").toFile();
        errorHandler = new NodeErrorHandler(log);
        guard = new IngressGuard(access());
        version = new LoggedVersion(configuration.nodeDir());
        if (!FOLLOWS_LEVELS) {
            log.accept(
                    "Aeron Cluster was already loaded in this process: the node will exit when"
                            + " the cluster's feature level changes and must then be restarted");
        }
    }

    /** Returns the idle strategies of a node with two threads, or null. The runtime closes them. */
    public NodeWaits waits() {
        return waits;
    }

    DueTimers timers() {
        return timers;
    }

    BackgroundSnapshots snapshots() {
        return snapshots;
    }

    /** Returns the repeater, which must be polled on the media driver's sender thread. */
    public SetupRepeater setupRepeater() {
        return setupRepeater;
    }

    /** Returns an idle strategy for a thread on the message path. */
    IdleStrategy newIdleStrategy() {
        return waits == null ? new BusySpinIdleStrategy() : waits.ofService();
    }

    IdleStrategy newParkingStrategy() {
        return new BackoffIdleStrategy(1, 5, 1_000, 100_000);
    }

    /** Returns an idle strategy for awaiting the driver or the archive, which may be asleep. */
    private IdleStrategy newAwaitingStrategy() {
        return waits == null ? newParkingStrategy() : waits.ofDriversClient();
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
                        () -> {
                            // The state may contain entries that the log has lost.
                            snapshots.abandon();
                            restartHook.run();
                        },
                        log);
        if (!hasClients()) {
            consensus.isIpcIngressAllowed(true);
        } else if (!SessionAuthenticator.isReplaced()) {
            consensus
                    .maxConcurrentSessions(sessionLimits.ceiling())
                    .authenticatorSupplier(this::authenticator);
        } else {
            log.accept(SessionAuthenticator.REPLACED_WARNING);
        }
        final DatedClock clock =
                new DatedClock(
                        new PatientClock(
                                new NodeClock(), configuration.failover(), patience::onCycle),
                        ProcessClock.INSTANCE::systemAheadNs);
        return consensus
                .clusterClock(clock)
                .clusterTimeConsumerSupplier(ignored -> time -> afterCycle(clock.endCycle(time)))
                .random(patience.nominations(candidacy.nominations(order)))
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
        stepDown.install(module);
        guard.install(module, stepDown::pausesIngress);
        if (waits != null) {
            ingress = new ActiveIngress(waits.streams());
            ingress.install(module, waits.timers());
        }
        if (hasClients()) {
            snapshots.install(module);
        }
        grace.install(module);
        candidacy.install(module);
        mover.install(module);
        ConsensusGuard.install(module, configuration.memberList(), stepDown);
    }

    private void afterCycle(final long nowNs) {
        candidacy.afterCycle(nowNs);
        stepDown.afterCycle(nowNs);
        mover.afterCycle();
        snapshots.afterCycle();
        if (ingress != null) {
            ingress.afterCycle();
        }
    }

    private void endLateCandidate() {
        log.accept("stalled as a candidate until its votes expired: restarting");
        restartHook.run();
    }

    /** Configures a consensus module that shares the driver's thread and runs it when idle. */
    ConsensusModule.Context invokedConsensusContext(
            final Aeron aeron, final AgentInvoker archiveInvoker, final IdleStrategy idleStrategy) {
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

    /** Configures an Aeron client that shares the driver's thread. */
    public Aeron.Context invokedAeronContext(final AgentInvoker driverInvoker) {
        return DriverSetup.newClientContext(configuration.aeronDir().toString())
                .driverAgentInvoker(driverInvoker)
                .useConductorAgentInvoker(true)
                .clientLock(NoOpLock.INSTANCE)
                .errorHandler(errorHandler)
                .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE);
    }

    /**
     * Configures the service's Aeron client to park, not yield, while it waits for the driver: a
     * new leader waits once per session, on a CPU that the driver may need. With two threads, the
     * service's thread runs the client, as a separate thread would poll only every 16 ms.
     */
    Aeron.Context serviceAeronContext() {
        return DriverSetup.newClientContext(configuration.aeronDir().toString())
                .useConductorAgentInvoker(waits != null)
                .awaitingIdleStrategy(newAwaitingStrategy())
                .errorHandler(errorHandler)
                .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)
                .clientName(serviceName());
    }

    ClusteredServiceContainer.Context containerContext() {
        final ClusteredService running = newService();
        final IntSupplier release = betweenCycles();
        return version.keepIn(new ClusteredServiceContainer.Context())
                .aeronDirectoryName(configuration.aeronDir().toString())
                .aeron(Aeron.connect(serviceAeronContext()))
                .ownsAeronClient(true)
                .clusterDir(clusterDir())
                .markFileDir(marksDir)
                .clusteredService(running)
                .isRespondingService(!ownsResponses())
                .serviceName(serviceName())
                .epochClock(ProcessClock.INSTANCE)
                .archiveContext(archiveClientContext().idleStrategy(newAwaitingStrategy()))
                .cycleThresholdNs(CYCLE_THRESHOLD_NS)
                .snapshotDurationThresholdNs(TimeUnit.SECONDS.toNanos(1))
                .idleStrategySupplier(() -> new ReleasingIdleStrategy(newIdleStrategy(), release))
                .threadFactory(NodeThreads.named(NodeThreads.SERVICE))
                .terminationHook(terminationHook)
                .errorHandler(errorHandler);
    }

    protected ClusteredService newService() {
        waits.serviceDue(hosted::untilDueNs);
        return hosted;
    }

    /** Returns the work of the service's thread outside Aeron's callbacks. */
    protected IntSupplier betweenCycles() {
        return hosted::betweenCycles;
    }

    /** Returns whether the service from {@link #newService} opens its own response publications. */
    protected boolean ownsResponses() {
        return false;
    }

    protected String serviceName() {
        return "hosted";
    }

    /** Starts the background threads that only this kind of group has. */
    protected AutoCloseable startKeepers() {
        return () -> {};
    }

    /** Returns the keeper of the group's code, if it stores any. */
    public Optional<CodeKeeper> code() {
        return Optional.empty();
    }

    /** Creates the directories, which the consensus module and container would race for. */
    public void makeDirectories() {
        IoUtil.ensureDirectoryExists(clusterDir(), "cluster directory");
        IoUtil.ensureDirectoryExists(marksDir, "mark file directory");
    }

    private File clusterDir() {
        return configuration.nodeDir().resolve("cluster").toFile();
    }
}
