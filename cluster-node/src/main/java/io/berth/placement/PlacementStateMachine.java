package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.snapshot.SnapshotException;
import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.SpareState;
import io.berth.placement.state.StateDigest;
import io.berth.placement.state.StateInvariants;
import io.berth.placement.state.StateSnapshotLoader;
import io.berth.placement.state.StateSnapshotWriter;
import io.berth.placement.state.StructuralDigest;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.HeldSlotVisitor;
import io.berth.placement.view.InvocationVisitor;
import io.berth.placement.view.LoadVisitor;
import io.berth.placement.view.SandboxVisitor;
import io.berth.placement.view.StateWalk;
import io.berth.placement.view.TenantVisitor;
import io.berth.placement.view.WorkerVisitor;
import java.util.function.Function;

/**
 * The replicated state machine, which decides which sandbox on which worker runs each invocation.
 * The same log entries produce the same state and output on every node, also after a snapshot is
 * loaded. It rejects all requests until an operator or a snapshot supplies the cluster settings.
 * Not thread-safe; no argument value causes an exception.
 */
public final class PlacementStateMachine implements PlacementCommands, StateMachine {
    final PlacementCore core;
    private final StateDigest digest = new StateDigest();
    private final LogEntries entries;
    private final PlacementState state;
    private SpareState spare;

    public PlacementStateMachine(final PlacementOutput output) {
        this(output, SimulatedPolicies.NONE);
    }

    /** Creates a state machine with comparison policies, for the day simulator only. */
    public PlacementStateMachine(final PlacementOutput output, final SimulatedPolicies simulated) {
        core = new PlacementCore(output, digest, simulated);
        entries = new LogEntries(core, digest);
        state = core.state;
    }

    @Override
    public PlacementCommands commands() {
        return this;
    }

    @Override
    public long rollingDigest() {
        return digest.value();
    }

    /** Returns a digest of all state that can affect decisions (rule 37). Walks the whole state. */
    public long structuralDigest() {
        return StructuralDigest.of(state);
    }

    @Override
    public long entries() {
        return entries.count();
    }

    @Override
    public boolean initialised() {
        return state.isInitialised();
    }

    @Override
    public boolean hasQueued() {
        return state.cell.get(ClusterTable.QUEUED) > 0;
    }

    @Override
    public int featureLevel() {
        return state.level.inForce();
    }

    public long clusterTimeNs() {
        return state.nowNs();
    }

    /** Returns the cluster settings, or null before initialisation. */
    public ClusterSettings settings() {
        return state.settings;
    }

    @Override
    public int cellEpoch() {
        return core.state.cellEpoch();
    }

    @Override
    public long provenBack() {
        return core.epochs.proofs();
    }

    @Override
    public boolean held() {
        return core.epochs.isClosed();
    }

    @Override
    public int bookingsHeld() {
        return state.openBookings.granted();
    }

    @Override
    public int bookingsRunning() {
        return state.openBookings.running();
    }

    @Override
    public long bookedRuns() {
        return state.cell.get(ClusterTable.BOOKED_COMPLETED)
                + state.cell.get(ClusterTable.BOOKED_FAILED);
    }

    @Override
    public CallJournal keepJournal() {
        return new CallJournal(core, entries);
    }

    /** Creates a reader of the state, for a simulation that keeps no journal. */
    public <T> T newReader(final Function<PlacementCore, T> factory) {
        return factory.apply(core);
    }

    @Override
    public String tenantOfFunction(final long functionId) {
        final int function = initialised() ? state.findFunction(functionId) : NONE;
        return function == NONE ? null : tenantOf(function);
    }

    @Override
    public boolean addsInProcessCode(
            final String tenant, final String name, final String handlerCode) {
        return core.functionService.addsInProcessCode(tenant, name, handlerCode);
    }

    @Override
    public boolean restoresInProcessCode(
            final String tenant, final String name, final long revision, final int version) {
        return core.functionService.restoresInProcessCode(tenant, name, revision, version);
    }

    @Override
    public String tenantOfInvocation(final long invocationId) {
        final int invocation =
                initialised() ? state.invocations.find(invocationId, cellEpoch()) : NONE;
        return invocation == NONE
                ? null
                : tenantOf(state.invocations.get(invocation, InvocationTable.FUNCTION));
    }

    private String tenantOf(final int function) {
        return state.tenants.get(
                state.functions.get(function, FunctionTable.TENANT), TenantTable.NAME);
    }

    @Override
    public long sessionOfWorker(final long workerId) {
        final int worker = state.findWorker(workerId);
        return worker == NONE ? NONE : state.workers.get(worker, WorkerTable.SESSION_ID);
    }

    public PlacementState state() {
        return state;
    }

    /** Visits every held slot in index order, including slots on lost workers. */
    public void forEachHeldSlot(final HeldSlotVisitor visitor) {
        StateWalk.heldSlots(state, visitor);
    }

    /** Visits every open invocation in index order. */
    public void forEachInvocation(final InvocationVisitor visitor) {
        StateWalk.invocations(state, visitor);
    }

    /** Visits every sandbox in index order. */
    public void forEachSandbox(final SandboxVisitor visitor) {
        StateWalk.sandboxes(state, visitor);
    }

    /** Visits every worker in index order. */
    public void forEachWorker(final WorkerVisitor visitor) {
        StateWalk.workers(state, visitor);
    }

    /** Visits the CPU demand of every worker, and every function that waits for CPU. */
    public void forEachLoad(final LoadVisitor visitor) {
        StateWalk.load(state, visitor);
    }

    /** Describes a violated {@link StateInvariants invariant}, or returns null. For tests. */
    public String brokenInvariant() {
        return StateInvariants.check(state);
    }

    /**
     * Describes a function whose next queued call could be served now, or returns null if there is
     * none or sweeps are in progress. Walks all functions, so use it only for tests and inspection.
     */
    public String unservedHead() {
        return new WorkConservation(core).check();
    }

    /** Returns whether unfinished work remains for the next log entry. */
    public boolean hasWork() {
        return core.hasWork();
    }

    /** Whether deadlines have passed that are left for the next entry (rule 9). */
    public boolean isOverdue() {
        return core.state.isInitialised() && core.state.deadlines.earliest() <= core.state.nowNs();
    }

    /** Visits every tenant in index order. */
    public void forEachTenant(final TenantVisitor visitor) {
        StateWalk.tenants(core, visitor);
    }

    // ---- snapshot

    @Override
    public void saveTo(final SnapshotSink sink, final long logPosition) {
        snapshotOf(state, logPosition).writeTo(sink);
    }

    @Override
    public SnapshotSource copy(final long logPosition) {
        prepareCopy();
        return snapshotOf(spare.copy(), logPosition);
    }

    @Override
    public void prepareCopy() {
        if (spare == null) {
            spare = new SpareState(state);
        }
        spare.reserve();
    }

    private SnapshotSource snapshotOf(final PlacementState tables, final long logPosition) {
        final long count = entries.count();
        final long rollingDigest = digest.value();
        final long digestBefore = entries.digestBefore();
        return sink ->
                new StateSnapshotWriter(tables, sink)
                        .write(logPosition, count, rollingDigest, digestBefore);
    }

    @Override
    public SnapshotLoader loader() {
        if (entries.count() != 0 || initialised()) {
            throw new SnapshotException("only a fresh state machine can load a snapshot");
        }
        return new StateSnapshotLoader(state) {
            @Override
            protected void restoreLog(
                    final long count, final long rollingDigest, final long digestBefore) {
                entries.restore(count, digestBefore);
                digest.reset(rollingDigest);
            }

            @Override
            protected void apply(final PolicySettings policy) {
                core.cellPolicy.apply(policy);
            }
        };
    }

    // ---- commands

    @Override
    public void newTerm(
            final long timestampNs,
            final long leadershipTermId,
            final int restoredEpoch,
            final int featureLevel) {
        entries.open(1);
        digest.add(timestampNs);
        digest.add(leadershipTermId).add(restoredEpoch);
        raiseLevel(featureLevel);
        core.epochs.onTerm(restoredEpoch);
        state.time.firstOfTerm(timestampNs);
        state.cell.set(ClusterTable.LEADERSHIP_TERM_ID, leadershipTermId);
        core.deadlines.disarm();
        entries.end();
    }

    private void raiseLevel(final int featureLevel) {
        final long preferredBefore = state.preferredLabels();
        final int before = state.level.inForce();
        state.raiseLevel(featureLevel);
        core.servers.onLevelRaised(before);
        if (state.preferredLabels() != preferredBefore) {
            core.workerSessions.requiredLabelsChanged(0);
        }
        if (state.level.has(LevelRule.RECORDED_LEVEL)) {
            digest.add(featureLevel);
        }
    }

    @Override
    public void sessionClosed(final long timestampNs, final long sessionId) {
        entries.begin(2, timestampNs);
        digest.add(sessionId);
        if (!core.workerSessions.takeSession(sessionId)) {
            state.countIgnored();
        }
        entries.end();
    }

    @Override
    public void timerFired(final long timestampNs, final long timerId) {
        entries.begin(3, timestampNs);
        digest.add(timerId);
        core.deadlines.fired(timerId);
        entries.end();
    }

    @Override
    public void undecodable(final long timestampNs, final long sessionId, final int templateId) {
        entries.begin(4, timestampNs);
        digest.add(sessionId).add(templateId);
        state.cell.add(ClusterTable.UNDECODABLE, 1);
        entries.end();
    }

    @Override
    public void nodeMessage(final long timestampNs, final long sessionId, final int templateId) {
        entries.begin(53, timestampNs);
        digest.add(sessionId).add(templateId);
        entries.end();
    }

    @Override
    public void entrySkipped(final long timestampNs, final long logPosition) {
        entries.openSkipped(60, timestampNs, logPosition);
        entries.endSkipped();
    }

    @Override
    public void newTermSkipped(
            final long timestampNs,
            final long logPosition,
            final long leadershipTermId,
            final int restoredEpoch,
            final int featureLevel) {
        entries.open(61);
        digest.add(timestampNs).add(logPosition).add(leadershipTermId).add(restoredEpoch);
        raiseLevel(featureLevel);
        core.epochs.onTerm(restoredEpoch);
        state.time.firstOfTerm(timestampNs);
        state.cell.set(ClusterTable.LEADERSHIP_TERM_ID, leadershipTermId);
        entries.endSkipped();
    }

    @Override
    public void invokeSkipped(final long timestampNs, final long logPosition, final Invoke invoke) {
        entries.openSkipped(62, timestampNs, logPosition);
        digest.add(invoke.sessionId).add(invoke.clientId).add(invoke.requestSlot);
        digest.add(invoke.sequence).add(invoke.functionId).add(invoke.payloadLength);
        digest.add(invoke.flags);
        final int client = core.clientSessions.current(invoke.sessionId, invoke.clientId);
        if (client != NONE) {
            core.requests.leaveOut(client, invoke);
        }
        entries.endSkipped();
    }

    @Override
    public void receive(final long timestampNs, final IngressMessage message) {
        message.apply(timestampNs, entries);
        entries.end();
    }
}
