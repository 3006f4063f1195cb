package io.berth.simulation.check;

import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.view.HeldSlot;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.OpenInvocation;
import io.berth.simulation.view.StateView;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks bookings against what workers did: the Raft log names the last run that really started,
 * and a client without a slot does not wait long while a booking of the same function continues
 * (rules 47 and 48).
 */
public final class BookingChecker {
    /** The longest allowed wait. Recalls overlap; each takes a turn plus the rest of a run. */
    private static final long PATIENCE_NS = 10 * SECOND;

    private final KnownLimits limits;
    private final WorkerEventChecker workerEvents;

    /** The time since which each invocation has been queued, by invocation ID. */
    private final Map<Long, Long> waitingNs = new HashMap<>();

    /** The time since which each worker has been active, by worker ID. */
    private final Map<Long, Long> activeNs = new HashMap<>();

    /** The time at which each slot was granted, by token. */
    private final Map<Long, Long> grantedNs = new HashMap<>();

    private StateView state = StateView.EMPTY;

    public BookingChecker(final KnownLimits limits, final WorkerEventChecker workerEvents) {
        this.limits = limits;
        this.workerEvents = workerEvents;
    }

    public void onStep(final Step step) {
        state = step.after();
        for (final Call over : step.said("bookingOver")) {
            final long lastRun = over.number("lastRun");
            if (lastRun >= 0 && lastRun != workerEvents.lastRun(over.number("token"))) {
                throw new CheckFailure(
                        "the booking's last run is reported wrongly, expected "
                                + workerEvents.lastRun(over.number("token"))
                                + ": "
                                + over);
            }
        }
        final long nowNs = step.nowNs();
        waitingNs.keySet().removeIf(id -> !isWaiting(state.open().get(id)));
        for (final OpenInvocation one : state.open().values()) {
            if (one.isQueued()) {
                waitingNs.putIfAbsent(one.invocationId(), nowNs);
            }
        }
        activeNs.keySet().removeIf(id -> !isActive(state.workers().get(id)));
        for (final LiveWorker worker : state.workers().values()) {
            if (worker.isActive()) {
                activeNs.putIfAbsent(worker.workerId(), nowNs);
            }
        }
        grantedNs.keySet().retainAll(state.held().keySet());
        state.held().values().forEach(slot -> grantedNs.putIfAbsent(slot.token(), nowNs));
    }

    private static boolean isWaiting(final OpenInvocation one) {
        return one != null && one.isQueued();
    }

    private static boolean isActive(final LiveWorker worker) {
        return worker != null && worker.isActive();
    }

    /** Checks that a further run under a booking does not starve a queued invocation. */
    public void onBegin(final SandboxRun run) {
        final HeldSlot slot = state.held().get(run.token);
        if (run.number < 2 || slot == null || !activeNs.containsKey(slot.workerId())) {
            return;
        }
        final long latestNs = state.clusterTimeNs() - PATIENCE_NS;
        if (grantedNs.get(run.token) > latestNs || activeNs.get(slot.workerId()) > latestNs) {
            return;
        }
        for (final OpenInvocation one : state.open().values()) {
            if (one.isQueued()
                    && one.functionId() == run.functionId
                    && waitingNs.get(one.invocationId()) < latestNs
                    && !holdsAny(one)
                    && wouldBeServed(one)) {
                throw new CheckFailure(
                        run
                                + " begins while another call has waited for long without a slot: "
                                + one);
            }
        }
    }

    private boolean holdsAny(final OpenInvocation waiting) {
        for (final OpenInvocation one : state.open().values()) {
            if (!one.isQueued()
                    && one.clientId() == waiting.clientId()
                    && one.functionId() == waiting.functionId()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether one freed slot would satisfy all limits and it is the tenant's turn. */
    private boolean wouldBeServed(final OpenInvocation waiting) {
        final KnownLimits.Function function = limits.function(waiting.functionId());
        final String tenant = function.settings().tenant();
        if (function.isDeleted()
                || function.isDisabled()
                || OrderChecker.leavesRoom(tenant, state)
                || limits.inFlight(tenant, state) > limits.tenant(tenant).concurrencyLimit()) {
            return false;
        }
        return function.isReserved()
                ? limits.inFlight(function, state) <= function.settings().reservedConcurrency()
                : limits.unreservedInFlight(tenant, state) <= limits.unreserved(tenant);
    }
}
