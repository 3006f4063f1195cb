package io.berth.simulation.twin;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.check.CheckFailure;
import io.berth.simulation.twin.NaiveRecords.Booking;
import io.berth.simulation.twin.NaiveRecords.Box;
import io.berth.simulation.twin.NaiveRecords.Function;
import io.berth.simulation.twin.NaiveRecords.Invocation;
import io.berth.simulation.twin.NaiveRecords.Slot;
import io.berth.simulation.twin.NaiveRecords.Streak;
import io.berth.simulation.twin.NaiveRecords.Sweep;
import io.berth.simulation.twin.NaiveRecords.Tenant;
import io.berth.simulation.twin.NaiveRecords.Worker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the twin does with sandboxes and workers: grants, starts, stops, failures, drains. */
abstract class NaiveFleet extends NaiveState {
    private static final long FIRST_BACKOFF_NS = 100_000_000L;
    private static final long MAX_BACKOFF_NS = 5_000_000_000L;
    private static final long NO_DEADLINE = Long.MAX_VALUE;
    private static final int AVERAGE_SHIFT = 3;

    /** Functions that may run for longer have no bookings by default. */
    private static final long LONGEST_BOOKED_NS = 60_000_000_000L;

    final Map<Integer, Long> evacuatedUntilNs = new TreeMap<>();

    // ---- what an operator may set

    /** Whether settings are taken, as an operator is told. */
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

    /** Whether a tenant's limit is taken, as an operator is told. */
    String verdict(final Tenant tenant, final int limit) {
        final long reserved = reserved(tenant, null);
        return limit < tenant.limit && reserved > 0 && limit - reserved < policy.unreservedFloor()
                ? "RESERVED_TOO_HIGH"
                : "NONE";
    }

    // ---- functions

    /** The tenant, made where nobody has named it before. */
    Tenant tenant(final String name) {
        return tenants.computeIfAbsent(
                name, key -> new Tenant(key, tenants.size(), settings.tenantConcurrency()));
    }

    /** One that nobody has named yet has what every new one has. */
    private Tenant find(final String name) {
        final Tenant known = tenants.get(name);
        return known != null ? known : new Tenant(name, 0, settings.tenantConcurrency());
    }

    /** The function as it is now, or null. */
    Function function(final String tenant, final String name) {
        for (final Function function : find(tenant).functions) {
            if (!function.deleted && function.settings.name().equals(name)) {
                return function;
            }
        }
        return null;
    }

    /** Only what a sandbox is made of makes a new version. */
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

    /** Sandboxes with another number of slots are of a former version. */
    void setPerSandbox(final Function function, final int slots) {
        if (slots != function.perSandbox && !function.boxes.isEmpty()) {
            newVersion(function, function.settings);
        }
        function.perSandbox = slots;
    }

    /** Of what is deleted or switched off, nothing waits. */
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

    /** No booking has ended for it: it is answered as if there were none. */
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
                        "rejected after a brief wait, though only CPU or a start slot lacks: "
                                + invocation.id);
            }
            reject(invocation, "NO_CAPACITY");
        }
    }

    /**
     * The holder ends. Other recalls for its call are withdrawn, without a word where they end
     * anyway.
     */
    void noteRecalled(final Slot slot) {
        if (slot.holder != null && slot.holder.isChosen) {
            final Invocation served = slot.holder.recalledFor;
            recalledFree.add(slot.box);
            toServe.add(served);
            open.values().stream()
                    .filter(one -> one.recalledFor == served && one.isToEnd())
                    .forEach(one -> one.recalledFor = null);
        }
    }

    /** The stop of a run that outlasts its booking may have been due in this very entry. */
    void mayHaveStopped(final Box box) {
        if (isStoppedWhenOverdue(box)) {
            perhaps.add("worker " + box.worker.id + " stop " + box.id);
            command(box.worker, "stop " + box.id);
        }
    }

    // ---- averages

    /** Runs have ended that took so long each. Of many, only as many count as the average spans. */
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

    /** Past the deadline of a drain, what has got stuck since is told to stop again. */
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

    /** Drains by name and by zone have each their own deadline; the sooner counts. */
    long drainDeadlineNs(final Worker worker) {
        return Math.min(
                worker.isDrained ? worker.drainUntilNs : NO_DEADLINE,
                worker.isZoneEvacuated ? evacuatedUntilNs.get(worker.zone) : NO_DEADLINE);
    }

    /**
     * What starts is started elsewhere; idle ones have nothing to wait for but a replacement, which
     * the real one chooses.
     */
    void stopIdle(final Worker worker) {
        if (worker.isConnected()) {
            worker.sweeps.add(Sweep.STOP_IDLE);
        }
    }

    /** It may stay on its draining worker until others are there in its place. */
    boolean isToBeReplaced(final Box box) {
        return box.function.settings.provisionedConcurrency() > 0
                && !box.worker.saidDraining
                && !isOver(box.worker);
    }

    /** Whether the deadline of its drain has passed. */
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

    /** It serves nobody again; calls in a shared one may finish. */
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

    /** Greedy-dual: what keeping it saves, for what it takes. */
    static double value(final Box box) {
        return (double) box.uses * box.function.averageStartNs / box.memoryMb;
    }

    // ---- grants and starts, followed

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

    /** A payload in chunks may take two minutes. */
    static long transferNs(final long payloadLength) {
        return payloadLength > 65_536 ? 120_000_000_000L : 0;
    }
}
