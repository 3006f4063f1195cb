package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.OperatorMessages.PolicyReply;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.PayloadLimits;

/** Sets and reports the cluster's placement policy. */
public final class ClusterPolicy {
    /** Maximum number of function queues that one sweep step re-examines. */
    static final int MAX_FUNCTIONS = 256;

    private final PlacementCore core;
    private final PlacementState state;

    ClusterPolicy(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
    }

    public void set(final long sessionId, final long correlationId, final PolicySettings policy) {
        final RejectReason reason;
        if (!state.isInitialised()) {
            reason = RejectReason.NOT_INITIALISED;
        } else if (policy == null || !policy.isValid()) {
            reason = RejectReason.INVALID_ARGUMENT;
        } else {
            reason = RejectReason.NONE;
            change(policy);
        }
        core.operators.answer(sessionId, correlationId, 0, 0, reason);
    }

    /** Switches to a new policy and re-examines all waiting invocations under it. */
    private void change(final PolicySettings policy) {
        core.scaleUp.beforePolicy(policy);
        core.provisioned.beforePolicy(policy);
        core.roundRobin.beforePolicy();
        apply(policy);
        core.roundRobin.afterPolicy();
        core.scheduler.capacityFreed();
        sweep();
    }

    /** Installs the policy for all subsequent decisions. */
    void apply(final PolicySettings policy) {
        state.policy = policy;
        core.starts.apply(policy);
    }

    // ---- queues, a bounded number in each step

    /** Starts a sweep that re-examines the queue and bookings of every function. */
    void sweep() {
        state.cell.set(ClusterTable.POLICY_CURSOR, 0);
    }

    boolean hasWork() {
        return state.cell.get(ClusterTable.POLICY_CURSOR) != NONE;
    }

    void sweepStep() {
        int function = state.cell.get(ClusterTable.POLICY_CURSOR);
        if (function == NONE) {
            return;
        }
        final FunctionTable functions = state.functions;
        for (int i = 0; i < MAX_FUNCTIONS && function < functions.highWater(); i++, function++) {
            if (functions.isLive(function)) {
                core.recalls.endUnwanted(function);
                core.scheduler.mark(function);
            }
        }
        state.cell.set(
                ClusterTable.POLICY_CURSOR, function < functions.highWater() ? function : NONE);
    }

    public void describe(final long sessionId, final long correlationId) {
        final boolean isSet = state.isInitialised();
        final PolicyReply answer = new PolicyReply();
        answer.reason = isSet ? RejectReason.NONE : RejectReason.NOT_INITIALISED;
        answer.policy = isSet ? state.policy : null;
        answer.evacuatedZones = isSet ? state.cell.get(ClusterTable.EVACUATED_ZONES) : 0;
        answer.preface = isSet ? core.workerSessions.describeLease() : null;
        core.operators.send(answer, sessionId, correlationId);
    }

    public RejectReason setMaxPayload(final long length) {
        if (!state.isInitialised()) {
            return RejectReason.NOT_INITIALISED;
        }
        if (!state.level.has(LevelRule.LARGE_PAYLOADS)) {
            return RejectReason.UNSUPPORTED_VERSION;
        }
        if (!Limits.isIn(length, 0, PayloadLimits.WHOLE)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        state.settings = state.settings.with(settings -> settings.maxPayloadLength = (int) length);
        return RejectReason.NONE;
    }
}
