package io.berth.simulation.reference;

import static io.berth.simulation.reference.LoadRules.CORE;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Worker;
import io.berth.simulation.view.LiveLoad;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the seven conditions of rule 57. While all hold, a function waits for CPU and gets no
 * further sandbox. If one has been false for a whole retry period, its queue must not be held.
 */
final class NaiveGate {
    private static final String STALLED = "condition 5, the progress";
    private static final String IMPLAUSIBLE = "condition 6, the idle CPUs";

    private final NaiveCluster cell;
    private final NaiveLoad load;
    private final Choices choices;

    /** For each function held in this entry without a valid reason so far, the false condition. */
    private final Map<Function, String> objections = new LinkedHashMap<>();

    NaiveGate(final NaiveCluster cell) {
        this.cell = cell;
        load = cell.load;
        choices = new Choices(cell);
    }

    // ---- the conditions; each method returns the first false condition, or null

    private String againstHoldOfStart(final Function function, final Worker worker) {
        if (isPaced(function, worker)) {
            return null;
        }
        final long here =
                function.boxes.stream().filter(box -> box.worker == worker).count()
                        * function.share;
        final boolean saturatesAlone =
                worker.available > 0
                        && here * CORE >= (long) LoadRules.START_LOAD * worker.available;
        if (!saturatesAlone && !isSaturated(function, worker, LoadRules.START_LOAD)) {
            return "condition 1, the load";
        }
        return here < Math.max(CORE, worker.available)
                        && !hasFairShare(function, slots(function), 1)
                ? "condition 2, the fair share"
                : againstHoldOfQueue(function, worker, 0);
    }

    /** {@code arriving} is 1 if the state machine has not queued the only request yet, else 0. */
    private String againstHoldOfGrant(final Box box, final int arriving) {
        final Function function = box.function;
        if (box.token == 0
                || !box.held.isEmpty()
                || !isSaturated(function, box.worker, LoadRules.GRANT_LOAD)) {
            return "condition 1, the load";
        }
        return hasFairShare(function, slots(function), 1)
                ? againstHoldOfQueue(function, box.worker, arriving)
                : "condition 2, the fair share";
    }

    private String againstHoldOfQueue(
            final Function function, final Worker worker, final int arriving) {
        final Invocation head = function.head(cell.isStanding(function));
        final List<Invocation> queue = function.queues.get(head.priority);
        return isPatient(head)
                ? againstWait(queue.get(queue.size() - 1), worker, slots(function), arriving)
                : "condition 7, the request";
    }

    private String againstWait(
            final Invocation newest, final Worker worker, final long slots, final int arriving) {
        final Function function = newest.function;
        final long queued = function.queued() - arriving;
        final long sharedNs =
                function.soloNs / CORE * NaiveLoad.callSlowdown(function, load.slowdown(worker));
        if (!LoadRules.risksTimeout(sharedNs, function.settings.timeoutNs())
                        && (function.soloNs >= LoadRules.LONG_CALL_NS
                                || expectedWaitNs(function, queued, slots) >= longestWaitNs(newest))
                || function.soloNs < LoadRules.BRIEF_CALL_NS
                || slots == 0) {
            return "condition 3, the call duration and waiting time";
        }
        if (isFilling(function, arriving)) {
            return "condition 4, the queues";
        }
        if (hasStalled(function)) {
            return STALLED;
        }
        if (function.cpuWaitSinceNs != 0
                && cell.nowNs - function.cpuWaitSinceNs >= LoadRules.MEASURED_NS
                && LoadRules.hasIdleCpu(worker.idle, worker.available)
                && starting(function) <= cell.inFlight(function) / LoadRules.GROWTH_DIVISOR) {
            return IMPLAUSIBLE;
        }
        return isPatient(newest) ? null : "condition 7, the request";
    }

    /**
     * Returns whether rule 58 ends the booking as surplus.
     *
     * @param moreStarts the function's starts in this entry that the model has not applied yet.
     */
    boolean isSurplus(final Invocation booking, final int moreStarts) {
        final Function function = booking.function;
        final Worker worker = booking.box.worker;
        final long slots = slots(function) + moreStarts;
        return isSaturated(function, worker, LoadRules.SURPLUS_LOAD)
                && !LoadRules.hasIdleCpu(worker.idle, worker.available)
                && hasFairShare(function, slots, LoadRules.SURPLUS_SHARES)
                && cell.inFlight(function)
                                - cell.bookings(function).filter(Invocation::isToEnd).count()
                        > 1
                && expectedWaitNs(function, function.queued(), slots) < longestWaitNs(booking) / 2
                && againstWait(booking, worker, slots, 0) == null;
    }

    /** Returns whether a start must wait: a CPU-starved worker allows a function one at a time. */
    private boolean isPaced(final Function function, final Worker worker) {
        return worker.available > 0
                && worker.available < LoadRules.STARVED_CPU
                && !LoadRules.hasIdleCpu(worker.idle, worker.available)
                && starting(function) > 0
                && function.settings.kind() != SandboxKind.SYNTHETIC
                && !isFilling(function, 0)
                && !hasStalled(function);
    }

    private boolean isFilling(final Function function, final int arriving) {
        return LoadRules.isFilling(function.queued() - arriving, function.settings.maxQueued())
                || LoadRules.isFilling(
                        cell.queued(function.tenant) - arriving, function.tenant.maxQueued);
    }

    private boolean isSaturated(final Function function, final Worker worker, final long bound) {
        return function.share > 0
                && worker.available > 0
                && load.demand(worker) * CORE >= bound * worker.available;
    }

    private boolean hasFairShare(final Function function, final long slots, final int times) {
        final long tenants =
                cell.tenants.values().stream()
                        .filter(t -> t == function.tenant || cell.inFlight(t) > 0)
                        .count();
        final long functions =
                function.tenant.functions.stream()
                        .filter(f -> f == function || cell.inFlight(f) > 0)
                        .count();
        return slots * function.share
                >= times * Math.max(CORE, load.fleetAvailable() / tenants / functions);
    }

    private long slots(final Function function) {
        return cell.inFlight(function) + starting(function);
    }

    private static long starting(final Function function) {
        return NaiveState.count(function.boxes, SandboxState.STARTING);
    }

    private static long expectedWaitNs(
            final Function function, final long queued, final long slots) {
        return (1 + queued / Math.max(1, slots))
                * (Math.max(0, function.averageRunNs) + LoadRules.HANDOVER_NS);
    }

    private long longestWaitNs(final Invocation one) {
        return LoadRules.longestWaitNs(
                one.deadlineAtNs - one.arrivedNs, cell.policy.standingQueueNs());
    }

    private boolean hasStalled(final Function function) {
        return function.cpuWaitSinceNs != 0
                && cell.nowNs - function.progressNs
                        > LoadRules.stallNs(
                                Math.max(0, function.averageRunNs),
                                function.averageStartNs,
                                cell.bookings(function).findAny().isPresent());
    }

    private static boolean isPatient(final Invocation one) {
        return !one.followsAdvice && (!one.mayBook || one.mayWait || one.holdsCalls);
    }

    // ---- checks of the state machine's decisions

    /** Checks that the function need not wait for CPU. Call before applying the grant. */
    void checkGrant(final Box box, final boolean isArrival) {
        checkPassed(box.function, againstHoldOfGrant(box, isArrival ? 1 : 0), "gets a sandbox");
    }

    /** Checks that the function need not wait for CPU. Call before applying the start. */
    void checkStart(final Function function, final Worker worker) {
        checkPassed(function, againstHoldOfStart(function, worker), "gets a new sandbox");
    }

    private void checkPassed(final Function function, final String objection, final String what) {
        if (objection == null) {
            throw new CheckFailure(
                    function.settings.name() + " " + what + " though it should wait for CPU");
        }
        final boolean isWayOut = objection.equals(STALLED) || objection.equals(IMPLAUSIBLE);
        if (isWayOut && function.countedWaitNs != function.cpuWaitSinceNs) {
            function.countedWaitNs = function.cpuWaitSinceNs;
            cell.count.accept(
                    objection.equals(STALLED) ? LoadEvent.STALLS : LoadEvent.WRONG_PREDICTIONS);
        }
    }

    /** Collects the held functions. Call after the command, before its grants and starts. */
    void begin() {
        objections.clear();
        for (final Function function : cell.functions.values()) {
            if (cell.after.load().isHeld(function.id)) {
                objections.put(function, "the lack of a suitable worker");
            }
        }
    }

    /** Accepts each hold that the conditions justify at the current point in the entry. */
    void look() {
        objections.keySet().removeIf(this::mayBeHeld);
    }

    private boolean mayBeHeld(final Function function) {
        if (function.queued() == 0) {
            return false;
        }
        if (!load.isClear) {
            return true;
        }
        final List<Box> warm =
                new ArrayList<>(
                        choices.warm(function, function.head(cell.isStanding(function)).zone));
        cell.stoppedIdle.stream().filter(box -> box.function == function).forEach(warm::add);
        final List<String> all = new ArrayList<>();
        warm.forEach(box -> all.add(againstHoldOfGrant(box, 0)));
        choices.forStart(function).forEach(worker -> all.add(againstHoldOfStart(function, worker)));
        if (!all.contains(null)) {
            all.stream()
                    .max(String::compareTo)
                    .ifPresent(furthest -> objections.put(function, furthest));
        }
        return all.contains(null);
    }

    /** Checks holds after the entry. Holds of a tenant at its limit need not be renewed. */
    void checkHolds() {
        look();
        for (final Function function : cell.functions.values()) {
            final LiveLoad.Wait wait = cell.after.load().waits().get(function.id);
            followWait(function, wait);
            final String objection = objections.get(function);
            final boolean isHeld = wait != null && wait.isHeld();
            if (isHeld && objection == null) {
                function.heldUntilNs = cell.nowNs + LoadRules.RETRY_NS;
            } else if (!isHeld) {
                function.heldUntilNs = 0;
            } else if (cell.nowNs >= function.heldUntilNs
                    && cell.inFlight(function.tenant) < function.tenant.limit) {
                throw new CheckFailure(
                        function.settings.name()
                                + " waits for CPU, which is ruled out by "
                                + objection);
            }
        }
    }

    private void followWait(final Function function, final LiveLoad.Wait wait) {
        final long sinceNs = wait == null ? 0 : wait.sinceNs();
        if (function.cpuWaitSinceNs == 0 && sinceNs == cell.nowNs && function.queued() > 0) {
            function.cpuWaitSinceNs = sinceNs;
            function.progressNs = sinceNs;
        }
        if (function.cpuWaitSinceNs != sinceNs) {
            throw new CheckFailure(
                    function.settings.name()
                            + " should have waited for CPU since "
                            + function.cpuWaitSinceNs
                            + ", but the state has "
                            + sinceNs);
        }
    }
}
