package io.berth.simulation.twin;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.Call;
import io.berth.simulation.CheckFailure;
import io.berth.simulation.HeldSlot;
import io.berth.simulation.LiveSandbox;
import io.berth.simulation.LiveTenant;
import io.berth.simulation.LiveWorker;
import io.berth.simulation.OpenInvocation;
import io.berth.simulation.StateView;
import io.berth.simulation.twin.NaiveRecords.Box;
import io.berth.simulation.twin.NaiveRecords.Client;
import io.berth.simulation.twin.NaiveRecords.Function;
import io.berth.simulation.twin.NaiveRecords.Invocation;
import io.berth.simulation.twin.NaiveRecords.Slot;
import io.berth.simulation.twin.NaiveRecords.Worker;
import io.berth.simulation.twin.NaiveState.Late;
import io.berth.simulation.twin.NaiveState.Limit;
import io.berth.wire.BookingMark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * After each entry: follows the real one's grants, starts and evictions into the twin where they
 * were legal, then compares answers, commands, slots and invocations.
 */
final class Reconciler {
    /** Of the real one's integers. */
    private static final double WORTH_TOLERANCE = 1e-3;

    private static final long LONGEST_BOOKING_NS = 30_000_000_000L;

    /** What may keep an invocation waiting beside the limits. */
    private static final Set<String> CAUSES =
            Set.of(
                    "SCALE_UP_RATE",
                    "START_FAILED",
                    "NO_LABELLED_WORKER",
                    "NO_CAPACITY",
                    "NO_START_SLOT",
                    "FAIR_SHARE",
                    "SANDBOX_EXPECTED");

    private final NaiveCell cell;
    private final RecallFollower recalls;
    private final SharingFollower sharing;
    private final Map<Function, Long> allocatedBefore = new HashMap<>();

    /** Commands that say which bookings the real one chose to end. */
    private final List<Call> toFollow = new ArrayList<>();

    private long newestToken;
    private long placements;

    /** No sweep was under way before or after the entry: every idle sandbox is in its pool. */
    private boolean isSettled;

    private boolean wasAtRest;

    Reconciler(final NaiveCell cell) {
        this.cell = cell;
        recalls = new RecallFollower(cell);
        sharing = new SharingFollower(cell);
    }

    long placements() {
        return placements;
    }

    /**
     * Before an entry: how many of those that are provisioned there are, as what a dead worker had
     * counts until it is swept up.
     */
    void begin() {
        cell.expected.clear();
        cell.perhaps.clear();
        cell.recalledFree.clear();
        cell.toServe.clear();
        toFollow.clear();
        sharing.beginEntry();
        recalls.beginEntry();
        cell.gone.clear();
        cell.late.clear();
        allocatedBefore.clear();
        for (final Function function : cell.functions.values()) {
            if (function.settings.provisionedConcurrency() > 0) {
                allocatedBefore.put(function, cell.allocated(function));
            }
        }
    }

    void reconcile(final List<Call> said, final StateView state, final boolean isRoomWanted) {
        isSettled = wasAtRest && state.isAtRest();
        wasAtRest = state.isAtRest();
        final Map<Function, Integer> queuedBefore = new HashMap<>();
        cell.functions.values().forEach(f -> queuedBefore.put(f, f.queued()));
        recalls.begin();
        final BooleanSupplier isRoomShort = () -> isRoomWanted || isAnyoneShort();
        sharing.followRetirements(isRoomShort);
        recalls.followStops(); // what was due, before the starts that make up for it
        final List<String> actual = new ArrayList<>();
        final Set<Function> started = new LinkedHashSet<>();
        for (final Call message : said) {
            switch (message.name()) {
                case "placed", "waiting", "ended", "bookingOver", "notKnown" ->
                        actual.add(clientText(message));
                case "rejected" -> {
                    checkCause(message);
                    actual.add(clientText(message));
                }
                case "workerWelcome" ->
                        cell.workers.get(message.number("workerId")).lastCommandIssued =
                                message.number("lastCommandIssued");
                case "clientUnknown" -> actual.add("unknown client " + message.number("clientId"));
                case "workerUnknown" -> actual.add("unknown worker " + message.number("workerId"));
                case "longLease" -> actual.add(workerText(message, "lease ", "leaseNs"));
                case "workerAck" -> actual.add(workerText(message, "ack ", "lastEventApplied"));
                default -> {
                    if (message.has("commandNumber") && isNew(message)) {
                        onCommand(message, actual, started);
                    } else if (message.name().equals("stopSandbox")) {
                        // One that was due just before a welcome comes as a repeat.
                        cell.perhaps.add(workerText(message, "stop ", "sandboxId"));
                    }
                }
            }
        }
        final boolean isContended =
                state.tenants().values().stream().anyMatch(LiveTenant::backlogged);
        final List<Box> evicted = followStops(state, isRoomWanted);
        followGrants(state, isContended);
        sharing.followRetirements(isRoomShort);
        if (isSettled && !isContended) {
            recalls.checkServed();
        }
        toFollow.forEach(recalls::follow);
        sharing.expectRevokes();
        recalls.followStops();
        noteEvictions(evicted, isContended);
        started.forEach(function -> checkStarts(function, queuedBefore.get(function)));
        compareLines(actual);
        compareState(state);
        if (isSettled) {
            recalls.checkRecalled(state);
        }
    }

    private void onCommand(
            final Call command, final List<String> actual, final Set<Function> started) {
        switch (command.name()) {
            case "startSandbox" -> started.add(followStart(command));
            case "stopSandbox" -> {
                // What is due makes room before the event that tells that it has gone by itself.
                final String stop = workerText(command, "stop ", "sandboxId");
                if (!cell.gone.contains(command.number("sandboxId"))
                        || cell.expected.contains(stop)) {
                    actual.add(stop);
                }
            }
            case "revokeToken" -> {
                toFollow.add(command);
                actual.add(workerText(command, "revoke ", "token"));
            }
            case "recallBooking", "keepBooking" -> toFollow.add(command);
            case "cancelRun" -> actual.add(workerText(command, "cancel ", "token"));
            default -> throw new CheckFailure("no such command: " + command);
        }
    }

    private boolean isNew(final Call message) {
        final Worker worker = cell.workers.get(message.number("workerId"));
        if (worker == null || message.number("commandNumber") <= worker.lastCommandIssued) {
            return false;
        }
        worker.lastCommandIssued = message.number("commandNumber");
        return true;
    }

    // ---- what is said

    private static String clientText(final Call message) {
        final String what =
                switch (message.name()) {
                    case "placed" ->
                            "placed "
                                    + Long.toUnsignedString(message.number("token"))
                                    + bookingText(message.number("payloadLength"));
                    case "rejected" -> "rejected " + message.argument("reason");
                    case "ended" ->
                            "ended "
                                    + message.argument("end")
                                    + " "
                                    + Long.toUnsignedString(message.number("token"));
                    case "bookingOver" ->
                            "bookingOver "
                                    + message.argument("end")
                                    + " "
                                    + Long.toUnsignedString(message.number("token"))
                                    + " "
                                    + message.number("lastRun");
                    default -> message.name();
                };
        return "client "
                + message.number("clientId")
                + " "
                + message.number("requestSlot")
                + " "
                + message.number("sequence")
                + " "
                + what;
    }

    private static String bookingText(final long payloadLength) {
        if (!BookingMark.isBooking(payloadLength)) {
            return "";
        }
        final long durationNs = BookingMark.durationNs(payloadLength);
        check(durationNs > 0 && durationNs <= LONGEST_BOOKING_NS, "a booking lasts", durationNs);
        return " booked";
    }

    private static String workerText(final Call message, final String verb, final String what) {
        return "worker " + message.number("workerId") + " " + verb + message.number(what);
    }

    /** What kept it waiting until its deadline, with the numbers. */
    private void checkCause(final Call message) {
        final Late late =
                cell.late.get(message.number("clientId") + " " + message.number("requestSlot"));
        if (!isSettled
                || late == null
                || !message.argument("reason").toString().equals("DEADLINE")) {
            return;
        }
        final String cause = message.argument("cause").toString();
        final Limit limit =
                late.limit() == null && cause.equals("SCALE_UP_RATE") ? late.rate() : late.limit();
        final boolean isRight =
                limit == null
                        ? CAUSES.contains(cause)
                                && !(cause.equals("NO_LABELLED_WORKER") && late.areLabelsCarried())
                        : cause.equals(limit.reason())
                                && message.number("limitOwnerId") == limit.owner()
                                && message.number("limitCurrent") == limit.current()
                                && message.number("limitAllowed") == limit.allowed();
        if (!isRight) {
            throw new CheckFailure("it was " + late + " that kept it waiting: " + message);
        }
    }

    private void compareLines(final List<String> actual) {
        final List<String> missing = new ArrayList<>();
        for (final String line : cell.expected) {
            if (!actual.remove(line) && isAudible(line) && !cell.perhaps.contains(line)) {
                missing.add(line);
            }
        }
        actual.removeIf(line -> !isAudible(line));
        if (!missing.isEmpty() || !actual.isEmpty()) {
            throw new CheckFailure(
                    "answers and commands: missing are " + missing + ", without reason " + actual);
        }
    }

    /**
     * What is said to one that has gone in this entry may be said or not: to a worker always, to a
     * client where a sweep is under way.
     */
    private boolean isAudible(final String line) {
        final String[] words = line.split(" ");
        if (words[0].equals("worker")) {
            final Worker worker = cell.workers.get(Long.parseLong(words[1]));
            return worker != null && worker.isConnected();
        }
        if (words[0].equals("client") && !isSettled) {
            final Client client = cell.clients.get(Long.parseLong(words[1]));
            return client != null && client.hasSession();
        }
        return true;
    }

    // ---- starts

    private static void check(final boolean isRight, final String wrong, final Object what) {
        if (!isRight) {
            throw new CheckFailure(wrong + ": " + what);
        }
    }

    private Function followStart(final Call start) {
        final Worker worker = cell.workers.get(start.number("workerId"));
        final Function function = cell.functions.get(start.number("functionId"));
        check(function != null && !function.deleted, "start of an unknown function", start);
        check(worker.isActive(), "start on a worker that is not ACTIVE", start);
        check(function.version == start.number("functionVersion"), "start of a version", start);
        check(function.perSandbox == start.number("sandboxSlots"), "start with slots", start);
        check(cell.carriesLabels(worker, function), "start without the labels", start);
        check(cell.fits(worker, function), "start where it does not fit", start);
        check(function.backoffUntilNs <= cell.nowNs, "start in the back-off", start);
        checkNotAvoided(worker, function, start);
        payStart(function, start);
        cell.start(
                new Box(
                        start.number("sandboxId"),
                        function,
                        worker,
                        start.number("commandNumber"),
                        cell.nowNs));
        return function;
    }

    /** A suspect worker, and the one of the function's last failure, come last. */
    private void checkNotAvoided(final Worker worker, final Function function, final Call start) {
        if (cell.isSuspect(worker) || function.failures.last == worker) {
            check(
                    cell.workers.values().stream()
                            .noneMatch(
                                    w ->
                                            w != worker
                                                    && !cell.isSuspect(w)
                                                    && cell.fits(w, function)),
                    "start where others have failed, though it fits elsewhere",
                    start);
        }
        if (cell.isSuspect(worker) && cell.level >= 3 && isSettled) {
            check(
                    !cell.lacksOnlyStartSlot(function)
                            && cell.healthy(function)
                                    .noneMatch(w -> cell.surelyMakesRoom(w, function)),
                    "start on a suspect worker, though a healthy one will have room",
                    start);
        }
    }

    private void payStart(final Function function, final Call start) {
        final long allocated = cell.allocated(function);
        final boolean isAhead =
                cell.policy.keepAlive() == KeepAlivePolicy.HISTOGRAM
                        && function.boxes.stream().noneMatch(Box::isOfUse);
        if (isAhead) {
            function.scaleUp.perhapsTake(cell.nowNs);
            function.provision.perhapsTake(cell.nowNs);
        } else if (allocated >= function.settings.provisionedConcurrency()) {
            check(function.scaleUp.canHaveOne(cell.nowNs), "start above the scale-up rate", start);
            function.scaleUp.take(cell.nowNs);
        } else if (function.queued() == 0) {
            check(function.provision.canHaveOne(cell.nowNs), "start ahead above its rate", start);
            function.provision.take(cell.nowNs);
        } else {
            check(
                    function.scaleUp.canHaveOne(cell.nowNs)
                            || function.provision.canHaveOne(cell.nowNs),
                    "start above both rates",
                    start);
            function.scaleUp.perhapsTake(cell.nowNs);
            function.provision.perhapsTake(cell.nowNs);
        }
    }

    private void checkStarts(final Function function, final int queuedBefore) {
        final long starting =
                function.boxes.stream()
                        .filter(b -> b.is(SandboxState.STARTING) && !b.isStale())
                        .filter(b -> !b.worker.isDraining())
                        .count();
        final int ahead = cell.policy.keepAlive() == KeepAlivePolicy.HISTOGRAM ? 1 : 0;
        check(
                starting
                        <= (queuedBefore + function.perSandbox - 1) / function.perSandbox
                                + ahead
                                + function.settings.provisionedConcurrency(),
                "more starts in flight than invocations waiting",
                function.id);
    }

    // ---- stops

    /** Whether room is of use: someone waits, or misses what is provisioned. */
    private boolean isAnyoneShort() {
        return cell.functions.values().stream()
                .anyMatch(
                        f ->
                                f.queued() > 0
                                        || cell.allocated(f) < f.settings.provisionedConcurrency());
    }

    /**
     * An idle sandbox may be stopped to make room, because its function has moved on, because its
     * worker is drained, or because it has been idle for long; what is provisioned stays.
     *
     * @return those that made room.
     */
    private List<Box> followStops(final StateView state, final boolean wasRoomWanted) {
        final List<Box> stopped = new ArrayList<>();
        for (final Box box : cell.boxes.values()) {
            final LiveSandbox real = state.sandboxes().get(box.id);
            if (box.is(SandboxState.IDLE)
                    && real != null
                    && real.state() == SandboxState.STOPPING) {
                stopped.add(box);
            }
        }
        final boolean isRoomWanted = !stopped.isEmpty() && (wasRoomWanted || isAnyoneShort());
        final List<Box> evicted = new ArrayList<>();
        for (final Box box : stopped) {
            if (!box.isStale() && !box.worker.isDraining()) {
                final int provisioned = box.function.settings.provisionedConcurrency();
                check(
                        provisioned == 0
                                || Math.max(
                                                cell.allocated(box.function),
                                                allocatedBefore.getOrDefault(box.function, 0L))
                                        > provisioned,
                        "stopped although it is provisioned",
                        box.id);
                if (isOver(box)) {
                    box.worker.isClockUnclear |= isRoomWanted;
                } else {
                    check(isRoomWanted, "an idle sandbox is stopped for nobody", box.id);
                    evicted.add(box);
                }
            }
            cell.stop(box);
        }
        return evicted;
    }

    /** Whether its time may be over where the real one chooses how long that is. */
    private boolean isOver(final Box box) {
        final boolean isLast =
                cell.policy.keepAlive() == KeepAlivePolicy.HISTOGRAM
                        && box.function.queued() == 0
                        && cell.inFlight(box.function) == 0;
        return isLast
                || (box.isChosen || box.function.wasProvisioned)
                        && cell.nowNs >= box.sinceNs + box.function.settings.keepAliveNs();
    }

    private void noteEvictions(final List<Box> evicted, final boolean isContended) {
        for (final Box box : evicted) {
            final Worker worker = box.worker;
            if (!isContended
                    && !worker.isClockUnclear
                    && !box.function.wasProvisioned
                    && !cell.recalledFree.contains(box)) {
                for (final Box left : worker.boxes.values()) {
                    check(
                            !left.is(SandboxState.IDLE)
                                    || left.function.wasProvisioned
                                    || box.worth
                                            <= left.worth * (1 + WORTH_TOLERANCE) + WORTH_TOLERANCE,
                            "evicted before one of less worth",
                            box.id + " at " + box.worth + ", left at " + left.worth);
                }
            }
        }
        for (final Box box : evicted) {
            box.worker.clock = Math.max(box.worker.clock, box.worth);
        }
    }

    // ---- grants

    private void followGrants(final StateView state, final boolean isContended) {
        for (final HeldSlot slot : state.held().values()) {
            if (slot.token() > newestToken) {
                newestToken = slot.token();
                followGrant(slot, isContended);
            }
        }
    }

    private void followGrant(final HeldSlot slot, final boolean isContended) {
        final Box box = cell.boxes.get(slot.sandboxId());
        final Invocation invocation = cell.open.get(slot.invocationId());
        check(box != null && invocation != null, "grant of or to something unknown", slot);
        final Function function = invocation.function;
        check(
                cell.isNext(invocation) || !cell.recalledFree.isEmpty(),
                "not the head of its queue",
                slot);
        check(cell.isBelowLimits(function), "grant over a limit", slot);
        final List<Box> warm = cell.warm(function);
        check(warm.contains(box), "grant of a sandbox that is not warm", slot);
        if (isSettled && warm.stream().anyMatch(Box::hasRoom)) {
            SharingFollower.checkFullest(invocation, box, warm);
        } else if (isSettled
                && NaiveState.count(function.boxes, SandboxState.IDLE) <= NaiveState.FEW) {
            checkChoice(invocation, box, warm, isContended);
        }
        cell.grant(invocation, box, slot.token());
        placements++;
    }

    /** The most recently used in the zone asked for, or of all where there is none. */
    private void checkChoice(
            final Invocation invocation,
            final Box box,
            final List<Box> warm,
            final boolean isContended) {
        final List<Box> pooled = warm.stream().filter(b -> b == box || cell.isPooled(b)).toList();
        final Box near =
                pooled.stream()
                        .filter(b -> b.worker.zone == invocation.zone)
                        .findFirst()
                        .orElse(pooled.get(0));
        check(
                (near.worker.zone == invocation.zone) == (box.worker.zone == invocation.zone),
                "not in the zone asked for",
                box.id);
        check(isContended || near.sinceNs == box.sinceNs, "not the most recently used", box.id);
    }

    // ---- the state

    private void compareState(final StateView state) {
        if (state.clusterTimeNs() != cell.nowNs) {
            throw new CheckFailure(
                    "cluster time is not " + cell.nowNs + ": " + state.clusterTimeNs());
        }
        for (final LiveWorker one : state.workers().values()) {
            final Worker worker = cell.workers.get(one.workerId());
            check(worker != null, "a worker that is not there", one);
            if (worker.state() != one.state()) {
                throw new CheckFailure("the worker is " + worker.state() + ": " + one);
            }
        }
        check(
                state.workers().size() == cell.workers.size(),
                "workers are missing",
                cell.workers.keySet());
        for (final LiveSandbox one : state.sandboxes().values()) {
            final Box box = cell.boxes.get(one.sandboxId());
            check(box != null, "a sandbox that is not there", one);
            if (!box.is(one.state())
                    || box.version != one.functionVersion()
                    || box.is(SandboxState.BUSY) && box.isRetiring != one.retiring()) {
                throw new CheckFailure("the sandbox is " + box.state + ": " + one);
            }
        }
        check(
                state.sandboxes().size() == cell.boxes.size(),
                "sandboxes are missing",
                cell.boxes.keySet());
        compareSlots(state);
        for (final OpenInvocation one : state.open().values()) {
            final Invocation invocation = cell.open.get(one.invocationId());
            check(invocation != null && isSame(invocation, one), "not as it was asked for", one);
        }
        check(
                state.open().size() == cell.open.size(),
                "invocations are missing",
                cell.open.keySet());
    }

    private void compareSlots(final StateView state) {
        int held = 0;
        for (final Box box : cell.boxes.values()) {
            for (final Slot slot : box.held.values()) {
                final HeldSlot real = state.held().get(slot.token);
                if (real == null
                        || real.sandboxId() != box.id
                        || real.sandboxSlot() != slot.number) {
                    throw new CheckFailure(
                            "the slot is not held: " + box.id + " token " + slot.token);
                }
                held++;
            }
        }
        check(state.held().size() == held, "slots are held that should be free", state.held());
    }

    private static boolean isSame(final Invocation one, final OpenInvocation real) {
        final boolean isOwed = one.client != null;
        return one.placed != real.isQueued()
                && one.function.id == real.functionId()
                && one.token == real.token()
                && one.deadlineAtNs == real.deadlineNs()
                && (isOwed ? one.client.id : 0) == real.clientId()
                && (!isOwed || one.slot == real.requestSlot() && one.sequence == real.sequence());
    }
}
