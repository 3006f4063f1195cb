package io.berth.simulation.check;

import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.RunningWorker;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.view.HeldSlot;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.StateView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Independently tracks slot grants and releases. Tokens must increase, a slot has one holder, and
 * limits hold at every grant. A slot is released only by its worker's event, by a new incarnation
 * of a dead worker, or when no run can still be using it.
 */
public final class SlotChecker {
    private static final Set<String> ENDS =
            Set.of(
                    "COMPLETED",
                    "FAILED",
                    "TIMED_OUT",
                    "CANCELLED",
                    "REFUSED",
                    "REVOKED",
                    "BOOKING_ENDED",
                    "BOOKING_TIMED_OUT");

    private record Place(long sandboxId, int slot) {}

    private final KnownLimits limits;
    private final KnownFleet fleet;
    private final WorkerEventChecker workerEvents;
    private final Set<Long> lost = new HashSet<>();
    private final Map<Long, Long> lostAtNs = new HashMap<>();

    /** Held tokens whose run the worker has reported as stuck. */
    private final Set<Long> stuck = new HashSet<>();

    private final Set<Long> stuckSandboxes = new HashSet<>();

    private Map<Long, HeldSlot> held = new TreeMap<>();
    private Map<Long, LiveWorker> workersBefore = Map.of();
    private long newestToken;

    SlotChecker(
            final KnownLimits limits,
            final KnownFleet fleet,
            final WorkerEventChecker workerEvents) {
        this.limits = limits;
        this.fleet = fleet;
        this.workerEvents = workerEvents;
    }

    /** Returns the slot that the token holds, or null. */
    HeldSlot find(final long token) {
        return held.get(token);
    }

    /** Returns whether the state machine declared the token's worker lost. */
    boolean wasLost(final long token) {
        return lost.contains(token);
    }

    int size() {
        return held.size();
    }

    public void onStep(final Step step) {
        final StateView state = step.after();
        final Map<Long, HeldSlot> now = state.held();
        checkOneHolderASlot(now);
        noteStuck(step);
        for (final HeldSlot slot : held.values()) {
            if (!now.containsKey(slot.token())) {
                checkLetGo(slot, step.entry(), state);
            }
        }
        final Map<Long, HeldSlot> before = held;
        held = now;
        long newest = newestToken;
        for (final HeldSlot slot : now.values()) {
            if (!before.containsKey(slot.token())) {
                checkGrant(slot, state);
                if (slot.isStanding()) {
                    checkStanding(slot, state);
                }
                newest = Math.max(newest, slot.token());
            }
            checkOwner(slot);
            if (slot.state() == SandboxState.LOST && lost.add(slot.token())) {
                lostAtNs.put(slot.token(), state.clusterTimeNs());
            }
        }
        newestToken = newest;
        workersBefore = state.workers();
        stuck.retainAll(now.keySet());
        stuckSandboxes.retainAll(state.sandboxes().keySet());
        checkPlacements(step.outputs(), now, before);
    }

    /**
     * Records stuck runs from the entry's events. The state may never show them as stuck, because
     * the worker can start draining in the same entry, which stops the sandbox.
     */
    private void noteStuck(final Step step) {
        if (!step.is("beginWorkerEvents")) {
            return;
        }
        final long workerId = step.command().number("workerId");
        final long applied = KnownFleet.lastEventApplied(step);
        long number = step.command().number("firstEventNumber");
        for (final Call event : step.entry().subList(1, step.entry().size() - 1)) {
            final HeldSlot slot = held.get(event.number("token"));
            if (number++ <= applied
                    && event.argument("kind").toString().equals("STUCK")
                    && slot != null
                    && slot.workerId() == workerId) {
                stuck.add(slot.token());
                stuckSandboxes.add(slot.sandboxId());
            }
        }
    }

    /** Checks that a slot lacks an invocation only if its worker is lost or its run is stuck. */
    private void checkOwner(final HeldSlot slot) {
        final boolean isStuck = stuck.contains(slot.token());
        if (slot.state() == SandboxState.STUCK
                && !isStuck
                && !stuckSandboxes.contains(slot.sandboxId())) {
            throw new CheckFailure(
                    "a slot was marked stuck without an event of its worker: " + slot);
        }
        if (slot.invocationId() == 0 && slot.state() != SandboxState.LOST && !isStuck) {
            throw new CheckFailure("a run ended without an event of its worker: " + slot);
        }
    }

    private static void checkOneHolderASlot(final Map<Long, HeldSlot> now) {
        final Map<Place, Long> holders = new HashMap<>();
        for (final HeldSlot slot : now.values()) {
            final Long other =
                    holders.put(new Place(slot.sandboxId(), slot.sandboxSlot()), slot.token());
            if (other != null) {
                throw new CheckFailure("a slot has two holders: " + slot + " and token " + other);
            }
        }
    }

    private void checkGrant(final HeldSlot slot, final StateView state) {
        if (slot.token() <= newestToken) {
            throw new CheckFailure("a new token is not greater than " + newestToken + ": " + slot);
        }
        final LiveWorker worker = state.workers().get(slot.workerId());
        final LiveWorker before = workersBefore.get(slot.workerId());
        if ((worker == null || !worker.isActive()) && (before == null || !before.isActive())) {
            throw new CheckFailure(
                    "a call was placed on a worker that is not active: " + slot + ", " + worker);
        }
        if (!fleet.mayTakeNew(worker)) {
            throw new CheckFailure(
                    "a call was placed on a worker that drains: "
                            + slot
                            + ", worker "
                            + fleet.describe(worker));
        }
        final KnownLimits.Function function = limits.function(slot.functionId());
        if (!fleet.carries(worker, function.settings().labels())) {
            throw new CheckFailure(
                    "a call was placed on "
                            + worker.name()
                            + ", which lacks the labels "
                            + function.settings().labels()
                            + ": "
                            + slot);
        }
        checkWithin("slots of a sandbox", function.perSandbox(), slot.sandboxSlot() + 1, slot);
        final String tenant = function.settings().tenant();
        if (function.isReserved()) {
            checkWithin(
                    "function limit",
                    function.settings().reservedConcurrency(),
                    limits.inFlight(function, state),
                    slot);
        } else {
            checkWithin(
                    "unreserved limit of tenant " + tenant,
                    limits.unreserved(tenant),
                    limits.unreservedInFlight(tenant, state),
                    slot);
        }
        checkWithin(
                "limit of tenant " + tenant,
                limits.tenant(tenant).concurrencyLimit(),
                limits.inFlight(tenant, state),
                slot);
    }

    private void checkStanding(final HeldSlot slot, final StateView state) {
        final KnownLimits.Function function = limits.function(slot.functionId());
        final String tenant = function.settings().tenant();
        final boolean isReserved = function.isReserved();
        checkWithin(
                "standing half of the limit",
                (isReserved ? function.settings().reservedConcurrency() : limits.unreserved(tenant))
                        / 2,
                limits.standing(
                        state,
                        one ->
                                isReserved
                                        ? one.base == function.base
                                        : !one.isReserved()
                                                && one.settings().tenant().equals(tenant)),
                slot);
    }

    private static void checkWithin(
            final String what, final long limit, final long inFlight, final HeldSlot slot) {
        if (inFlight > limit) {
            throw new CheckFailure(
                    what + ": " + limit + " exceeded, " + inFlight + " in flight after " + slot);
        }
    }

    private void checkLetGo(final HeldSlot slot, final List<Call> entry, final StateView state) {
        final boolean right =
                fleet.isOver(slot.incarnation())
                        || (fleet.isReportJudged(slot.incarnation())
                                && !workerEvents.isRunning(slot.token()))
                        || (entry.get(0).name().equals("beginWorkerEvents")
                                && isToldBy(entry, slot));
        final boolean isToldByReport =
                !fleet.isOver(slot.incarnation())
                        && entry.get(0).name().equals("beginWorkerReport")
                        && workerEvents.wasSaid(slot.incarnation(), slot.token());
        if (isToldByReport) {
            throw new CheckFailure(
                    "a report marked a run as lost although its worker sent an event for it: "
                            + slot);
        }
        if (!right && !cannotRun(slot, state)) {
            throw new CheckFailure("a slot was released without an event of its worker: " + slot);
        }
    }

    /** Returns whether the entry has a genuine event that ends the slot's run or its sandbox. */
    private boolean isToldBy(final List<Call> entry, final HeldSlot slot) {
        if (entry.get(0).number("workerId") != slot.workerId()) {
            return false;
        }
        for (final Call event : entry.subList(1, entry.size() - 1)) {
            final String kind = event.argument("kind").toString();
            final boolean ofToken = event.number("token") == slot.token() && ENDS.contains(kind);
            final boolean ofSandbox =
                    event.number("sandboxId") == slot.sandboxId()
                            && (kind.equals("STOPPED") || kind.equals("REFUSED"));
            if ((ofToken && workerEvents.wasSaid(slot.incarnation(), slot.token()))
                    || (ofSandbox && !workerEvents.isRunning(slot.token()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Checks that a starting run holds its slot. Only a standing one may start on a lost worker.
     */
    public void checkBegin(final RunningWorker worker, final SandboxRun run) {
        final HeldSlot slot = held.get(run.token);
        final boolean right =
                slot != null
                        && slot.sandboxId() == run.sandboxId
                        && slot.sandboxSlot() == run.slot
                        && slot.incarnation() == worker.incarnation()
                        && slot.functionId() == run.functionId
                        && (run.isStanding || !wasLost(run.token));
        if (!right) {
            throw new CheckFailure(
                    worker.name()
                            + " begins token "
                            + run.token
                            + " that does not hold its slot: "
                            + (wasLost(run.token) ? "its worker was declared dead, " : "")
                            + slot);
        }
    }

    /** Returns whether timeout and margin have passed since the worker was lost (rule 26). */
    private boolean cannotRun(final HeldSlot slot, final StateView state) {
        return slot.state() == SandboxState.LOST
                && state.clusterTimeNs() - lostAtNs.get(slot.token())
                        >= limits.cell().timeoutMarginNs()
                                + limits.shortestTimeoutNs(slot.functionId());
    }

    /**
     * Checks that each placement matches a slot held before or after the entry. Both count, because
     * one entry can repeat a placement and end it.
     */
    private static void checkPlacements(
            final List<Call> outputs,
            final Map<Long, HeldSlot> now,
            final Map<Long, HeldSlot> before) {
        for (final Call output : outputs) {
            if (!output.name().equals("placed")) {
                continue;
            }
            final long token = output.number("token");
            final HeldSlot slot = now.getOrDefault(token, before.get(token));
            if (slot == null
                    || slot.sandboxId() != output.number("sandboxId")
                    || slot.workerId() != output.number("workerId")
                    || slot.incarnation() != output.number("incarnation")
                    || (slot.invocationId() != 0
                            && slot.invocationId() != output.number("invocationId"))
                    || slot.functionId() != output.number("functionId")) {
                throw new CheckFailure(
                        "a placement that holds no slot: " + output + ", the held slot is " + slot);
            }
        }
    }
}
