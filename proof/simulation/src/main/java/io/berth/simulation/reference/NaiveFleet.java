package io.berth.simulation.reference;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.reference.NaiveRecords.Booking;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Slot;
import io.berth.simulation.reference.NaiveRecords.Streak;
import io.berth.simulation.reference.NaiveRecords.Sweep;
import io.berth.simulation.reference.NaiveRecords.Tenant;
import io.berth.simulation.reference.NaiveRecords.Worker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The reference model's handling of sandboxes and workers: grants, starts, stops and drains. */
abstract class NaiveFleet extends NaiveState {
    private static final long FIRST_BACKOFF_NS = 100_000_000L;
    private static final long MAX_BACKOFF_NS = 5_000_000_000L;
    private static final long NO_DEADLINE = Long.MAX_VALUE;
    private static final int AVERAGE_SHIFT = 3;

    /** Functions with a longer timeout than this get no bookings by default. */
    private static final long LONGEST_BOOKED_NS = 60_000_000_000L;

    final Map<Integer, Long> evacuatedUntilNs = new TreeMap<>();

    // ---- validation of operator commands

    /** Returns the expected rejection reason for function settings, or NONE if they are valid. */
    String verdict(final Function before, final FunctionSettings wanted) {
        final Tenant tenant = find(wanted.tenant());
        final long reservedBefore = reserved(tenant, null);
        final long reserved =
                reserved(tenant, before) + (isReserving(wanted) ? wanted.reservedConcurrency() : 0);
        if (reserved > reservedBefore && tenant.limit - reserved < policy.unreservedFloor()) {
            return "RESERVED_TOO_HIGH";
        }
        final boolean isRaised =
                before == null
                        || wanted.reservedConcurrency() != before.settings.reservedConcurrency()
                        || wanted.provisionedConcurrency()
                                > before.settings.provisionedConcurrency();
        final long most = isReserving(wanted) ? wanted.reservedConcurrency() : tenant.limit;
        return isRaised && wanted.provisionedConcurrency() > most ? "PROVISIONED_TOO_HIGH" : "NONE";
    }

    /** Returns the expected rejection reason for a tenant limit, or NONE if it is valid. */
    String verdict(final Tenant tenant, final int limit) {
        final long reserved = reserved(tenant, null);
        final boolean stops = limit == 0 && level >= 5;
        final boolean isChecked = !stops && (limit < tenant.limit || tenant.limit == 0);
        return isChecked && reserved > 0 && limit - reserved < policy.unreservedFloor()
                ? "RESERVED_TOO_HIGH"
                : "NONE";
    }

    // ---- functions

    /** Returns the named tenant, creating it on first use. */
    Tenant tenant(final String name) {
        return tenants.computeIfAbsent(
                name, key -> new Tenant(key, tenants.size(), settings.tenantConcurrency()));
    }

    /** Returns the named tenant, or an unregistered tenant with default limits. */
    Tenant find(final String name) {
        final Tenant known = tenants.get(name);
        return known != null ? known : new Tenant(name, 0, settings.tenantConcurrency());
    }

    /** Returns the named function, or null if it does not exist. */
    Function function(final String tenant, final String name) {
        for (final Function function : find(tenant).functions) {
            if (!function.deleted && function.settings.name().equals(name)) {
                return function;
            }
        }
        return null;
    }

    /** Creates or updates a function. Only changes that affect sandboxes create a new version. */
    Function function(final long id, final FunctionSettings wanted) {
        final Function function =
                functions.computeIfAbsent(id, key -> new Function(id, tenant(wanted.tenant())));
        function.tenant.functions.add(function);
        final long size = wanted.scaleUpSize() > 0 ? wanted.scaleUpSize() : policy.scaleUpSize();
        if (function.settings == null) {
            function.scaleUp = new NaiveBucket(size, policy.scaleUpPeriodNs(), nowNs);
            function.provision =
                    new NaiveBucket(policy.provisionSize(), policy.provisionPeriodNs(), nowNs);
        } else {
            function.scaleUp.resize(size, nowNs);
        }
        if (function.settings == null || !isSameSandbox(function.settings, wanted)) {
            newVersion(function, wanted);
        }
        function.settings = wanted;
        function.wasProvisioned |= wanted.provisionedConcurrency() > 0;
        clear(function);
        return function;
    }

    private static void newVersion(final Function function, final FunctionSettings settings) {
        function.version++;
        function.averageStartNs = settings.expectedStartUpNs();
        function.averageRunNs = -1;
        function.share = 0;
        function.soloNs = 0;
        forgive(function);
    }

    /** Sets the slots per sandbox. A change makes the existing sandboxes outdated. */
    void setPerSandbox(final Function function, final int slots) {
        if (slots != function.perSandbox && !function.boxes.isEmpty()) {
            newVersion(function, function.settings);
        }
        function.perSandbox = slots;
    }

    /** Rejects the queued invocations of a deleted or disabled function. */
    void clear(final Function function) {
        if (!function.deleted && !function.isOff()) {
            return;
        }
        for (final List<Invocation> queue : function.queues) {
            for (final Invocation one : List.copyOf(queue)) {
                if (!after.open().containsKey(one.id)) {
                    reject(one, function.deleted ? "UNKNOWN_FUNCTION" : "FUNCTION_DISABLED");
                }
            }
        }
    }

    private static boolean isSameSandbox(final FunctionSettings a, final FunctionSettings b) {
        return a.kind() == b.kind()
                && a.code().equals(b.code())
                && a.memoryMb() == b.memoryMb()
                && labels(a.labels()).equals(labels(b.labels()))
                && a.timeoutNs() == b.timeoutNs()
                && a.expectedStartUpNs() == b.expectedStartUpNs();
    }

    void delete(final Function function) {
        function.deleted = true;
        clear(function);
        retireIfEmpty(function);
    }

    void change(final PolicySettings wanted) {
        for (final Function function : functions.values()) {
            final int own = function.settings.scaleUpSize();
            function.scaleUp.change(
                    own > 0 ? own : wanted.scaleUpSize(), wanted.scaleUpPeriodNs(), false, nowNs);
            function.provision.change(
                    wanted.provisionSize(), wanted.provisionPeriodNs(), true, nowNs);
        }
        policy = wanted;
    }

    /** Ends a call's brief wait for a booking and decides it as if there were no bookings. */
    void hasWaitedBriefly(final Invocation invocation) {
        final Function function = invocation.function;
        invocation.brieflyUntilNs = Long.MAX_VALUE;
        if (!isBelowLimits(function)) {
            reject(invocation, limit(function).reason());
        } else if (function.boxes.stream().noneMatch(Box::isOfUse)
                && (invocation.client != null && invocation.client.hasSession()
                        ? isRejected(invocation, "NO_CAPACITY")
                        : !after.open().containsKey(invocation.id))) {
            if (load.isClear && (lacksOnlyStartSlot(function) || function.heldUntilNs != 0)) {
                throw new CheckFailure(
                        "a call was rejected after a brief wait, though it lacks only CPU or a"
                                + " start slot: "
                                + invocation.id);
            }
            reject(invocation, "NO_CAPACITY");
        }
    }

    /**
     * Records the end of a recalled booking. Other recalls for the same call are withdrawn,
     * silently if their bookings are ending anyway.
     */
    void noteRecalled(final Slot slot) {
        if (slot.holder != null && slot.holder.isChosen) {
            final Invocation served = slot.holder.recalledFor;
            recalledFree.add(slot.box);
            // A withdrawn recall gives its call no priority, even if that call is queued again.
            if (served == null || slot.holder.isRecalled) {
                toServe.add(served);
            }
            open.values().stream()
                    .filter(one -> one.recalledFor == served && one.isToEnd())
                    .forEach(one -> one.recalledFor = null);
        }
    }

    /** Allows a stop command for an overdue booking, which may have been due in this entry. */
    void mayHaveStopped(final Box box) {
        if (isStoppedWhenOverdue(box)) {
            perhaps.add("worker " + box.worker.id + " stop " + box.id);
            command(box.worker, "stop " + box.id);
        }
    }

    // ---- averages

    /** Adds runs of the given duration to the average, at most as many as the average spans. */
    void ran(final Function function, final long runs, final long durationNs) {
        final long takenNs = NaiveLoad.within(durationNs, 0, LoadRules.LONGEST_CALL_NS);
        for (int i = 0; i < Math.min(runs, 1 << AVERAGE_SHIFT); i++) {
            function.averageRunNs =
                    function.averageRunNs < 0
                            ? takenNs
                            : function.averageRunNs
                                    + ((takenNs - function.averageRunNs) >> AVERAGE_SHIFT);
            function.progressNs = nowNs;
        }
    }

    void startTook(final Function function, final long durationNs) {
        function.averageStartNs += (durationNs - function.averageStartNs) >> AVERAGE_SHIFT;
        function.progressNs = nowNs;
    }

    // ---- failed starts

    void startFailed(final Box box) {
        if (box.isStale()) {
            return;
        }
        final Function function = box.function;
        final Worker worker = box.worker;
        if (function.backoffUntilNs <= nowNs) {
            function.backoffNs =
                    function.backoffNs == 0
                            ? FIRST_BACKOFF_NS
                            : Math.min(MAX_BACKOFF_NS, function.backoffNs * 2);
            function.backoffUntilNs = nowNs + function.backoffNs;
        }
        final Streak streak = function.failures;
        if (streak.last != null && streak.last != worker && !streak.isOfFunction) {
            streak.isOfFunction = true;
            takeBack(streak.last, streak);
        }
        streak.last = worker;
        if (!streak.isOfFunction) {
            worker.failures.add(streak);
            if (worker.failures.size() >= policy.suspectFailures()) {
                worker.suspectUntilNs = nowNs + policy.suspectNs();
            }
        }
    }

    private void takeBack(final Worker worker, final Streak streak) {
        final boolean hasCounted = worker.failures.removeIf(one -> one == streak);
        if (hasCounted && worker.failures.size() < policy.suspectFailures()) {
            worker.suspectUntilNs = 0;
        }
    }

    static void forgive(final Function function) {
        function.backoffNs = 0;
        function.backoffUntilNs = 0;
        function.failures = new Streak();
    }

    // ---- drain

    void drain(final Worker worker, final long deadlineNs) {
        worker.isDrained = true;
        worker.drainUntilNs = untilNs(deadlineNs);
        worker.isDrainOver = false;
        stopIdle(worker);
    }

    /** Handles a DRAINING event. After the drain deadline, stuck sandboxes are stopped again. */
    void saidDraining(final Worker worker) {
        worker.saidDraining = true;
        stopIdle(worker);
        if (isOver(worker)) {
            drainIsOver(worker);
        }
    }

    void undrain(final Worker worker) {
        worker.isDrained = false;
        worker.isDrainOver = false;
    }

    private long untilNs(final long deadlineNs) {
        return deadlineNs == 0 ? NO_DEADLINE : nowNs + deadlineNs;
    }

    void evacuate(final int zone, final long deadlineNs) {
        evacuatedUntilNs.put(zone, untilNs(deadlineNs));
        lookAtZone(zone);
    }

    void restore(final int zone) {
        evacuatedUntilNs.remove(zone);
        lookAtZone(zone);
    }

    private void lookAtZone(final int zone) {
        workers.values().stream()
                .filter(w -> w.zone == zone && !w.isDead())
                .forEach(this::lookAtZone);
    }

    void lookAtZone(final Worker worker) {
        worker.isZoneEvacuated = evacuatedUntilNs.containsKey(worker.zone);
        worker.isDrainOver = false;
        if (worker.isDraining()) {
            stopIdle(worker);
        }
    }

    /** Returns the earlier of the worker's drain deadline and its zone's evacuation deadline. */
    long drainDeadlineNs(final Worker worker) {
        return Math.min(
                worker.isDrained ? worker.drainUntilNs : NO_DEADLINE,
                worker.isZoneEvacuated ? evacuatedUntilNs.get(worker.zone) : NO_DEADLINE);
    }

    /** Schedules the stop of starting and idle sandboxes, except those awaiting a replacement. */
    void stopIdle(final Worker worker) {
        if (worker.isConnected()) {
            worker.sweeps.add(Sweep.STOP_IDLE);
        }
    }

    /** Returns whether the sandbox may stay on its draining worker until it is replaced. */
    boolean isToBeReplaced(final Box box) {
        return box.function.settings.provisionedConcurrency() > 0
                && !box.worker.saidDraining
                && !isOver(box.worker);
    }

    /** Returns whether the worker's drain deadline has passed. */
    boolean isOver(final Worker worker) {
        return drainDeadlineNs(worker) <= nowNs;
    }

    void drainIsOver(final Worker worker) {
        worker.isDrainOver = true;
        worker.sweeps.add(Sweep.STOP_ALL);
    }

    void remove(final Box box) {
        load.mayEndStart(box);
        gone.add(box.id);
        boxes.remove(box.id);
        box.worker.boxes.remove(box.id);
        box.function.boxes.remove(box);
        forgetIfEmpty(box.worker);
        retireIfEmpty(box.function);
    }

    void forgetIfEmpty(final Worker worker) {
        if (worker.isDead() && worker.boxes.isEmpty()) {
            workers.remove(worker.id);
        }
    }

    void stop(final Box box) {
        if (box.worker.isDead()) {
            if (box.held.isEmpty()) {
                remove(box);
            }
        } else if (!box.is(SandboxState.STOPPING) && !box.is(SandboxState.LOST)) {
            load.mayEndStart(box);
            box.state = SandboxState.STOPPING;
            command(box.worker, "stop " + box.id);
        }
    }

    /** Takes the sandbox out of service. Calls in a shared sandbox may finish first. */
    void retire(final Box box) {
        if (box.slots == 1 || !box.is(SandboxState.BUSY) || box.held.isEmpty()) {
            stop(box);
        } else if (!box.isRetiring) {
            box.isRetiring = true;
            box.retiredByNs =
                    nowNs
                            + settings.placementExpiryNs()
                            + box.timeoutNs
                            + transferNs(settings.maxPayloadLength())
                            + settings.timeoutMarginNs();
            box.holders().forEach(holder -> holder.isChosen |= holder.isBooking());
        }
    }

    /** Returns the greedy-dual value: the start time saved per MB by keeping the sandbox. */
    static double value(final Box box) {
        return (double) box.uses * box.function.averageStartNs / box.memoryMb;
    }

    // ---- grants and starts adopted from the state machine

    static boolean allowsBookings(final Function function) {
        return function.bookings == BookingMode.ON
                || function.bookings == BookingMode.AUTO
                        && function.settings.timeoutNs() <= LONGEST_BOOKED_NS;
    }

    void grant(final Invocation invocation, final Box box, final long token) {
        leaveQueue(invocation);
        invocation.placed = true;
        invocation.brieflyUntilNs = Long.MAX_VALUE;
        invocation.box = box;
        invocation.token = token;
        invocation.grantedAtNs = nowNs;
        invocation.renewals = 0;
        invocation.booking =
                invocation.mayBook && box.worker.takesBookings && allowsBookings(box.function)
                        ? Booking.UNHEARD
                        : Booking.NO;
        box.state = SandboxState.BUSY;
        int number = 0;
        while (box.held.containsKey(number)) {
            number++;
        }
        final Slot slot = new Slot(box, number, token);
        box.held.put(number, slot);
        box.token = token;
        slot.holder = invocation;
        load.granted(slot);
        invocation.isOverdue = false;
        box.sinceNs = nowNs;

        box.uses++;
        if (invocation.client != null) {
            say(invocation.client, invocation.slot, invocation.sequence, placed(invocation));
        }
    }

    void start(final Box box) {
        boxes.put(box.id, box);
        box.worker.boxes.put(box.id, box);
        box.function.boxes.add(box);
        load.startBegan(box);
    }

    /** Returns the time allowed for a payload transfer: two minutes if it needs chunks. */
    static long transferNs(final long payloadLength) {
        return payloadLength > 65_536 ? 120_000_000_000L : 0;
    }
}
