package io.berth.placement;

import io.berth.placement.message.DigestingOutput;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.StateDigest;

/** Holds the state and wires together the components that change it. */
public final class PlacementCore {
    public final PlacementState state = new PlacementState();
    final PlacementOutput output;
    final SimulatedPolicies simulated;
    final StepBudget steps = new StepBudget();
    public final ConcurrencyLimits limits = new ConcurrencyLimits(state);
    final ScaleUpBudget scaleUp = new ScaleUpBudget(this);
    public final StartFailures startFailures = new StartFailures(this);
    public final WorkerCommands commands;
    public final Sandboxes sandboxes;
    final SharedSandboxes shared;
    public final ProvisionedConcurrency provisioned;
    final KeepAlive keepAlive;
    final Eviction eviction;
    final ResponseCache responses;
    final Invocations invocations;
    public final Bookings bookings;
    final Recalls recalls;
    final QueueScheduler scheduler;
    public final ColdStarts starts;
    public final FunctionService functionService;
    public final Versions versions = new Versions(this);
    public final Aliases aliases = new Aliases(this);
    public final ClientSessions clientSessions;
    public final RequestHandler requests;
    public final WorkerSessions workerSessions;
    public final WorkerEventHandler workerEvents;
    public final WorkerReports workerReports;
    final Sweeps sweeps;
    final Deadlines deadlines;
    public final Operators operators;
    public final ClusterPolicy cellPolicy;
    public final WorkerDrains workerDrains;
    public final InvocationQueries invocationQueries;
    public final WaitReason waitReason;
    public final DigestWalk digestWalk;
    public final DeficitRoundRobin roundRobin;
    final CapacityQueue capacity;
    public final WarmPool warm;
    public final Places places;
    public final ClusterEpochs epochs;
    public final WorkerLoads loads = new WorkerLoads(this);
    final CpuGate cpuGate = new CpuGate(this);
    public final Rebalancer rebalancer = new Rebalancer(this);
    public final HandoverRules handovers = new HandoverRules(this);
    final FairShares shares = new FairShares(this);
    final MemoryQuotas quotas = new MemoryQuotas(this);
    public final OutagePolicy outages = new OutagePolicy(this);
    final StandingBookings standing = new StandingBookings(this);
    final MassSilence silence = new MassSilence(state);
    public final Servers servers = new Servers(this);
    final ServerSlots serverSlots = new ServerSlots(this);
    final Loans loans = new Loans(this);
    public final Borrowers borrowers = new Borrowers(this);
    public final Pools pools = new Pools(this);
    public final PoolQueue poolQueue = new PoolQueue(this);
    final HomeRequests homes = new HomeRequests(this);
    final Partitions partitions = new Partitions(this);
    public PlacementObserver observer = PlacementObserver.NONE;

    PlacementCore(
            final PlacementOutput output,
            final StateDigest digest,
            final SimulatedPolicies simulated) {
        this.output = new DigestingOutput(output, digest, state.level);
        this.simulated = simulated;
        commands = new WorkerCommands(this);
        sandboxes = new Sandboxes(this);
        shared = new SharedSandboxes(this);
        provisioned = new ProvisionedConcurrency(this);
        keepAlive = new KeepAlive(this);
        eviction = new Eviction(this);
        responses = new ResponseCache(this);
        invocations = new Invocations(this);
        bookings = new Bookings(this);
        recalls = new Recalls(this);
        roundRobin = new DeficitRoundRobin(this);
        capacity = new CapacityQueue(this);
        places = new Places(this);
        warm = new WarmPool(this);
        scheduler = new QueueScheduler(this);
        starts = new ColdStarts(this);
        functionService = new FunctionService(this);
        clientSessions = new ClientSessions(this);
        requests = new RequestHandler(this);
        workerSessions = new WorkerSessions(this);
        workerEvents = new WorkerEventHandler(this);
        workerReports = new WorkerReports(this);
        sweeps = new Sweeps(this);
        deadlines = new Deadlines(this);
        operators = new Operators(this);
        cellPolicy = new ClusterPolicy(this);
        workerDrains = new WorkerDrains(this);
        invocationQueries = new InvocationQueries(this);
        waitReason = new WaitReason(this);
        digestWalk = new DigestWalk(this);
        epochs = new ClusterEpochs(this);
    }

    /** Returns whether unfinished work remains for the next log entry. */
    boolean hasWork() {
        return scheduler.hasWork()
                || sweeps.hasWork()
                || provisioned.hasWork()
                || digestWalk.hasWork()
                || epochs.isRaising();
    }
}
