package io.berth.simulation.check;

import static io.berth.simulation.VirtualTime.SECOND;

import io.berth.simulation.Call;
import io.berth.simulation.SandboxRun;
import io.berth.simulation.Step;
import io.berth.simulation.view.HeldSlot;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.OpenInvocation;
import io.berth.simulation.view.StateView;
import java.util.HashMap;
import java.util.Map;

/**
 * Bookings, by what their workers did: the log names the last run that really began, and nobody who
 * has no slot of a function waits for long beside a booking of it that goes on (rules 47 and 48).
 */
final class BookingChecker {
    /** A recall takes a turn and the rest of a run; the next one does not wait for it. */
    private static final long PATIENCE_NS = 10 * SECOND;

    private final KnownLimits limits;
    private final WorkerEventChecker workerEvents;

    /** Since when an invocation waits, by its id. */
    private final Map<Long, Long> waitingNs = new HashMap<>();

    /** Since when a worker takes new calls, by its id. */
    private final Map<Long, Long> activeNs = new HashMap<>();

    /** When a slot was granted, by its token. */
    private final Map<Long, Long> grantedNs = new HashMap<>();

    private StateView state = StateView.EMPTY;

    BookingChecker(final KnownLimits limits, final WorkerEventChecker workerEvents) {
        this.limits = limits;
        this.workerEvents = workerEvents;
    }

    void onStep(final Step step) {
        state = step.after();
        for (final Call over : step.said("bookingOver")) {
            final long lastRun = over.number("lastRun");
            if (lastRun >= 0 && lastRun != workerEvents.lastRun(over.number("token"))) {
                throw new CheckFailure(
                        "another run was the last, "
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

    /** One more run begins under a booking. */
    void onBegin(final SandboxRun run) {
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
                                + " begins beside one that has waited for long and has no slot: "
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

    /** One slot less would be enough for the limits, and it is the turn of its tenant. */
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
